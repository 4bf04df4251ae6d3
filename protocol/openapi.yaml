openapi: 3.1.0
info:
  title: nexapod
  version: "1"
  description: >-
    The HTTP API of nexad. Each operationId is a call of the Unix socket. Times are microseconds
    since the Unix epoch. Responses may have further members, and later releases may add more.
    A JSON response to GET has an ETag, and the status 304 if that matches If-None-Match.
    A request with the header Idempotency-Key is executed once, and repetitions get its response.
paths:
  /healthz:
    get:
      operationId: health
      summary: Whether nexad responds
      security: []
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}
        default: {$ref: "#/components/responses/Problem"}
  /metrics:
    get:
      operationId: metrics
      summary: Metrics in the Prometheus text format
      security: [{token: [read]}]
      responses:
        "200": {$ref: "#/components/responses/Text"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/openapi.json:
    get:
      operationId: openapi
      summary: This document
      security: []
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Document"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/info:
    get:
      operationId: hello
      summary: The cluster, and who the caller is
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Info"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/conditions:
    get:
      operationId: health.list
      summary: nexad's health, as a list of conditions
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Conditions"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/clock:
    post:
      operationId: clock.confirm
      summary: Confirm that nexad's clock is right after it has jumped
      security: [{token: [admin]}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                no_downtime:
                  type: boolean
                  description: The clock was behind before, so a jump forward ages nothing.
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Conditions"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/overview:
    get:
      operationId: overview
      summary: The queue, the use of each tier, results, screening and credits
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Overview"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/network:
    get:
      operationId: network
      summary: All nodes, and whose results were compared in the last 1000 jobs
      security: [{token: [admin]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Network"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/events:
    get:
      operationId: event.follow
      summary: Changes of nodes and of the caller's jobs
      security: [{token: [read]}]
      parameters:
        - {name: Last-Event-ID, in: header, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Stream"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/link:
    get:
      operationId: link.open
      summary: Upgrade to the node link, which authenticates with MUNGE
      security: []
      responses:
        "101": {$ref: "#/components/responses/Upgrade"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/inputs:
    post:
      operationId: input.put
      summary: Upload an input, which jobs then name by its SHA-256
      security: [{token: [submit]}]
      requestBody:
        content:
          application/octet-stream: {}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Input"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/inputs/search:
    post:
      operationId: input.find
      summary: Which of these inputs need no upload
      security: [{token: [submit]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/InputSearch"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/FoundInputs"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/arrays/{tasks}:
    get:
      operationId: array.show
      summary: Tasks of an array, with counts by state
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/tasks"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Array"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/arrays/{tasks}/table:
    get:
      operationId: array.table
      summary: The rows of an array's tasks.csv
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/tasks"}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/TaskTable"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/arrays/{tasks}/cancel:
    post:
      operationId: array.cancel
      summary: Cancel the open ones of these tasks
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/tasks"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/CancelledTasks"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs:
    post:
      operationId: job.submit
      summary: Submit a job
      security: [{token: [submit]}]
      parameters:
        - name: dry_run
          in: query
          description: Only check the job and quote its cost
          schema: {type: boolean}
        - name: rerun
          in: query
          description: Run only the failed and cancelled tasks of this array, in their place
          schema: {type: integer}
        - name: reuse
          in: query
          description: Skip what this job or array has done with the same program and inputs
          schema: {type: integer}
        - name: steps
          in: query
          description: For a job named WORKFLOW.STEP, all steps of its workflow, separated by commas
          schema: {type: string}
        - name: task_list
          in: query
          description: The SHA-256 of an upload with the tasks of the array 0-N, in JSON Lines
          schema: {type: string}
      requestBody:
        content:
          application/yaml: {schema: {type: string, description: a job file}}
          application/json: {schema: {$ref: "#/components/schemas/JobDescription"}}
          multipart/form-data:
            schema:
              type: object
              description: The part 'job' is the job file. Other parts are named as input sources.
              required: [job]
              properties: {job: {type: string}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Submitted"}}}
        "200":
          description: The result of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/Submitted"}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: job.list
      summary: List jobs
      security: [{token: [read]}]
      parameters:
        - name: all
          in: query
          description: Include finished jobs
          schema: {type: boolean, default: true}
        - name: user
          in: query
          description: Only jobs of this user
          schema: {type: string}
        - name: state
          in: query
          description: Only jobs in this state
          schema: {type: string}
        - name: name
          in: query
          description: Only jobs with this name
          schema: {type: string}
        - name: newest_first
          in: query
          description: Order by descending ID
          schema: {type: boolean}
        - name: group_arrays
          in: query
          description: List arrays on the first page, in place of their tasks
          schema: {type: boolean}
        - name: tasks
          in: query
          description: Only these tasks of an array, whatever the other filters say
          schema: {type: string}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/JobList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tables/{sha256}:
    get:
      operationId: table.read
      summary: The tasks of an uploaded table, in JSON Lines
      security: [{token: [submit]}]
      parameters:
        - name: sha256
          in: path
          required: true
          description: The digest of the upload
          schema: {type: string}
      responses:
        "200": {$ref: "#/components/responses/File"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/workflows:
    post:
      operationId: workflow.submit
      summary: Submit the steps of a workflow that have to run, all or none
      security: [{token: [submit]}]
      parameters:
        - name: dry_run
          in: query
          description: Only report what would run
          schema: {type: boolean}
        - name: directory
          in: query
          description: The project's directory. With the user and the name, it identifies the workflow
          schema: {type: string}
        - name: force
          in: query
          description: Steps that run even if they are unchanged, separated by commas
          schema: {type: string}
        - name: task_lists
          in: query
          description: STEP:SHA256 for each step with a task_list, separated by commas
          schema: {type: string}
      requestBody:
        content:
          application/yaml:
            schema: {type: string, description: a workflow file with the digests of its inputs}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/SubmittedWorkflow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/resubmissions:
    post:
      operationId: job.resubmit
      summary: Run those of these jobs again that have failed or were cancelled
      security: [{token: [submit]}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Resubmission"}}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Resubmitted"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/wait:
    post:
      operationId: job.wait
      summary: Follow jobs until all have a verdict
      security: [{token: [read]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Wait"}}
      responses:
        "200": {$ref: "#/components/responses/Stream"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}:
    get:
      operationId: job.show
      summary: A job with its replicas
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/explanation:
    get:
      operationId: job.explain
      summary: Why a job waits
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Explanation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/cancel:
    post:
      operationId: job.cancel
      summary: Cancel a job
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/JobState"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/assign:
    post:
      operationId: job.assign
      summary: Choose the node of the first replica
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Assignment"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/purge:
    post:
      operationId: job.purge
      summary: Delete a finished job's files
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Purged"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/rating:
    put:
      operationId: job.rate
      summary: Rate a finished job; ratings have no effect on trust
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Rating"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/verdict:
    get:
      operationId: job.verdict
      summary: The verdict with its evidence
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Verdict"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/result:
    get:
      operationId: job.result
      summary: The files of the result
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
        - {$ref: "#/components/parameters/replicaNumber"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Result"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/file:
    get:
      operationId: job.file
      summary: Download a file of the result
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
        - name: name
          in: query
          description: Its path in the result
          schema: {type: string}
        - {$ref: "#/components/parameters/replicaNumber"}
      responses:
        "200": {$ref: "#/components/responses/File"}
        "206": {$ref: "#/components/responses/File"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/log:
    get:
      operationId: job.log
      summary: Download a replica's log
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
        - {$ref: "#/components/parameters/replicaNumber"}
        - name: stream
          in: query
          description: stdout, stderr, or an agent's signed job log
          schema: {type: string, enum: [stdout, stderr, signed]}
      responses:
        "200": {$ref: "#/components/responses/File"}
        "206": {$ref: "#/components/responses/File"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/tail:
    get:
      operationId: job.tail
      summary: A part of a replica's log, unverified, also while it runs
      security: [{token: [submit]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
        - {$ref: "#/components/parameters/replicaNumber"}
        - {name: stream, in: query, schema: {type: string, enum: [stdout, stderr]}}
        - {name: offset, in: query, schema: {type: integer}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/LogPart"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/archive:
    get:
      operationId: job.archive
      summary: Download the signed evidence archive
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
        - name: with_environment
          in: query
          description: Include the values of the job's variables. Needs its submitter's `submit` token
          schema: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/File"}
        "206": {$ref: "#/components/responses/File"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/escrow:
    get:
      operationId: job.escrow
      summary: What is held for a job, and its ledger entries
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Escrow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs/{job}/stream:
    get:
      operationId: job.stream
      summary: The seconds and credits that each replica has earned
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/job"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Payments"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes:
    get:
      operationId: node.list
      summary: List nodes with price and reputation
      security: [{token: [read]}]
      parameters:
        - name: available
          in: query
          description: Only nodes that take work now
          schema: {type: boolean}
        - name: tier
          in: query
          description: Only nodes of this tier
          schema: {type: string}
        - name: owner
          in: query
          description: Only nodes of this owner
          schema: {type: string}
        - name: search
          in: query
          description: Only nodes whose name, owner or site contains this text
          schema: {type: string}
        - name: flagged
          in: query
          description: Only nodes whose assessment is not ok
          schema: {type: boolean}
        - name: order
          in: query
          description: By default as they joined; the cheapest or the most reputable first
          schema: {type: string, enum: [joined, price, reputation]}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/NodeList"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: node.register
      summary: Register an agent, owned by the caller
      security: [{token: [node]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Registration"}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Registered"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/enrolments:
    post:
      operationId: node.enrol
      summary: Register an agent without a token, if enrolment is open
      security: []
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Registration"}}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Enrolled"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}:
    get:
      operationId: node.show
      summary: A node with its accounts and evidence
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/NodeDetails"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/statistics:
    get:
      operationId: node.statistics
      summary: Results, ratings and earnings of a node
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Statistics"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/reputation:
    get:
      operationId: node.reputation
      summary: A node's reputation over time
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Reputation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/offer:
    put:
      operationId: node.offer
      summary: Change your agent's price, stake or listing
      security: [{token: [node]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Terms"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/availability:
    put:
      operationId: node.availability
      summary: Pause or resume your agent
      security: [{token: [node]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Availability"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/withdraw:
    post:
      operationId: node.withdraw
      summary: Move your agent's vested earnings to your account
      security: [{token: [node]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Statistics"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/revoke:
    post:
      operationId: node.revoke
      summary: Revoke your agent's key
      security: [{token: [node]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/leave:
    post:
      operationId: node.leave
      summary: Revoke your agent's key, and pay out its credits once they are free
      security: [{token: [node]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Statistics"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/work:
    get:
      operationId: node.work
      summary: Your agent's latest tasks, and its earnings over time
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Work"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/drain:
    post:
      operationId: node.drain
      summary: Stop or resume scheduling on a node
      security: [{token: [admin]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Drain"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/pardon:
    post:
      operationId: node.pardon
      summary: End a quarantine and refund the stake
      security: [{token: [admin]}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Pardon"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/screenings:
    post:
      operationId: node.screen
      summary: Run control jobs on nodes
      security: [{token: [admin]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Screening"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Screenings"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/session:
    get:
      operationId: agent.hello
      summary: The head of the heartbeat chain
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/departure:
    post:
      operationId: agent.leave
      summary: As node.leave, with the key of the agent
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Statistics"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/heartbeat:
    post:
      operationId: agent.heartbeat
      summary: Prove run time, and wait for work
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Heartbeat"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Assigned"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/replicas/{replica}:
    get:
      operationId: agent.task
      summary: The task of an assigned replica
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
        - {$ref: "#/components/parameters/replica"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Task"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/replicas/{replica}/inputs/{index}:
    get:
      operationId: agent.input
      summary: Download an input
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
        - {$ref: "#/components/parameters/replica"}
        - {$ref: "#/components/parameters/index"}
      responses:
        "200": {$ref: "#/components/responses/File"}
        "206": {$ref: "#/components/responses/File"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/replicas/{replica}/result:
    put:
      operationId: agent.upload
      summary: Append to the upload of a result
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
        - {$ref: "#/components/parameters/replica"}
        - name: offset
          in: query
          description: The bytes that nexad already has
          schema: {type: integer}
      requestBody:
        content:
          application/octet-stream: {}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Upload"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/nodes/{node}/replicas/{replica}/finish:
    post:
      operationId: agent.finish
      summary: Complete the upload
      security: [{nodeKey: []}]
      parameters:
        - {$ref: "#/components/parameters/node"}
        - {$ref: "#/components/parameters/replica"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/UploadEnd"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Upload"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/credits/balance:
    get:
      operationId: credit.balance
      summary: The balance of an account
      security: [{token: [read]}]
      parameters:
        - name: account
          in: query
          description: By default the caller's
          schema: {type: string}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Balance"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/credits/statement:
    get:
      operationId: credit.statement
      summary: The transfers of an account
      security: [{token: [read]}]
      parameters:
        - name: account
          in: query
          description: By default the caller's
          schema: {type: string}
        - name: since_us
          in: query
          description: Only from this time on
          schema: {type: integer}
        - name: newest_first
          in: query
          description: Begin with the latest transfer
          schema: {type: boolean}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Statement"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/credits/transfers:
    post:
      operationId: credit.transfer
      summary: Transfer credits to an existing user or account
      security: [{token: [submit]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Transfer"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Balance"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/credits/grants:
    post:
      operationId: credit.grant
      summary: Issue credits
      security: [{token: [admin]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Grant"}}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Balance"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/bounties:
    get:
      operationId: bounty.list
      summary: Open jobs with a bounty
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Bounties"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/sponsors:
    get:
      operationId: sponsor.list
      summary: Sponsors with their balances and limits
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Sponsors"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/leaderboard:
    get:
      operationId: leaderboard
      summary: Contributors by earnings
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Leaderboard"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/checks:
    get:
      operationId: check.list
      summary: Checks of the caller's Slurm jobs
      security: [{token: [read]}]
      parameters:
        - name: slurm_job
          in: query
          description: A Slurm job, array or task, such as 12 or 12_3; default is the newest 200 checks
          schema: {type: string}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Checks"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/checks/{slurm_job}/attestation:
    get:
      operationId: check.attestation
      summary: The signed statements of a check, one per line
      security: [{token: [read]}]
      parameters:
        - {name: slurm_job, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: Success
          content:
            application/json:
              schema:
                type: object
                required: [text]
                properties:
                  text: {type: string}
                  node_keys: {type: array, items: {type: string}}
                  verifier_key: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/checks/{slurm_job}/repeats:
    post:
      operationId: check.repeat
      summary: Run a checked job again on chosen nodes
      security: [{token: [submit]}]
      parameters:
        - {name: slurm_job, in: path, required: true, schema: {type: string}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [nodes]
              properties:
                nodes: {type: string, description: "A host list such as n[3-4]"}
      responses:
        "200":
          description: The numbers of the repeats
          content:
            application/json:
              schema:
                type: object
                required: [checks]
                properties: {checks: {type: array, items: {type: integer}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/check-files:
    post:
      operationId: check.files
      summary: The checked jobs that have written these files
      security: [{token: [read]}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [files]
              properties:
                files:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required: [path, bytes, modified_ns]
                    properties:
                      path: {type: string, description: "Absolute, and without links"}
                      bytes: {type: integer}
                      modified_ns: {type: integer}
      responses:
        "200":
          description: Those that a checked job of the caller has written
          content:
            application/json:
              schema:
                type: object
                required: [files]
                properties:
                  files:
                    type: array
                    items:
                      type: object
                      required: [path, job, outcome, reason, ended_us]
                      properties:
                        path: {type: string}
                        job: {type: string}
                        outcome: {$ref: "#/components/schemas/CheckOutcome"}
                        reason: {type: string}
                        ended_us: {type: integer}
                        if_sha256_starts:
                          type: string
                          description: The file has a later time, and is the job's only if its digest starts so
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/check-report:
    get:
      operationId: check.report
      summary: Outcomes of checks by node and by program
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/CheckReport"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/disputes:
    get:
      operationId: dispute.list
      summary: Disputes about the caller's jobs
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Disputes"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: dispute.open
      summary: Dispute a verdict
      security: [{token: [submit]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/JobNumber"}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Dispute"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledger/checkpoint:
    get:
      operationId: ledger.checkpoint
      summary: A signed checkpoint of the ledger
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Checkpoint"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledger/entries/{entry}/proof:
    get:
      operationId: ledger.proof
      summary: An entry with its inclusion proof
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/entry"}
        - name: job
          in: query
          description: Your job that the entry is about; optional for administrators
          schema: {type: integer}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Proof"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledger/consistency:
    get:
      operationId: ledger.consistency
      summary: Proof that the ledger extends an earlier checkpoint
      security: [{token: [read]}]
      parameters:
        - name: from
          in: query
          description: The size of that checkpoint
          schema: {type: integer}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Consistency"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tokens:
    get:
      operationId: token.list
      summary: The caller's tokens; all for administrators
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Tokens"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: token.create
      summary: Create a token
      security: [{token: [admin]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/NewToken"}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tokens/{token}:
    delete:
      operationId: token.revoke
      summary: Revoke this token, or as administrator any
      security: [{token: [read]}]
      parameters:
        - {$ref: "#/components/parameters/token"}
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/sign-in-links:
    post:
      operationId: session.link
      summary: Create the one-time code of a sign-in link
      security: [{token: [read]}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/NewSignInLink"}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/SignInLink"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/session:
    post:
      operationId: session.open
      summary: Exchange that code for a session cookie and its CSRF token
      security: []
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/SignInCode"}}
      responses:
        "201":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/BrowserSession"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: session.close
      summary: Sign out
      security: [{token: [read]}]
      responses:
        "200":
          description: Success
          content: {application/json: {schema: {$ref: "#/components/schemas/SignedOut"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: >-
        From 'nexa token create'. Every scope includes read, and admin includes all. The dashboard
        sends a session cookie instead, and with methods other than GET the header Nexa-CSRF.
    nodeKey:
      type: apiKey
      in: header
      name: Authorization
      description: "'Node NAME:SIGNATURE', made with an agent's key."
  parameters:
    job: {name: job, in: path, required: true, schema: {type: integer}}
    tasks:
      name: tasks
      in: path
      required: true
      description: "The ID of an array, or a selector such as 17_3, 17_[1-5,9] or 17_failed"
      schema: {type: string}
    node: {name: node, in: path, required: true, schema: {type: string}}
    replica: {name: replica, in: path, required: true, schema: {type: string}}
    index: {name: index, in: path, required: true, schema: {type: integer}}
    entry: {name: entry, in: path, required: true, schema: {type: integer}}
    token: {name: token, in: path, required: true, schema: {type: string}}
    replicaNumber: {name: replica, in: query, schema: {type: integer}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 5000, default: 1000}}
    cursor:
      name: cursor
      in: query
      description: The next_cursor of the previous page. Only the last page has none.
      schema: {type: string}
  responses:
    Problem:
      description: An error, as in RFC 9457
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    File:
      description: The file. A Range header asks for a part of it.
      headers:
        Nexa-Result: {content: {application/json: {schema: {$ref: "#/components/schemas/Download"}}}}
      content: {application/octet-stream: {}}
    Stream:
      description: >-
        Server-sent events. x-events has the schema of the data for each type. event.follow sends
        ready, reset, job and node; job.wait sends progress and result; both can end with error.
      x-events:
        ready: {type: object, maxProperties: 0}
        reset: {type: object, maxProperties: 0, description: Some events were missed}
        job: {$ref: "#/components/schemas/JobEvent"}
        node: {$ref: "#/components/schemas/NodeEvent"}
        progress: {$ref: "#/components/schemas/Progress"}
        result: {$ref: "#/components/schemas/Outcomes"}
        error: {$ref: "#/components/schemas/Problem"}
      content: {text/event-stream: {}}
    Text:
      description: Success
      content: {text/plain: {}}
    Upgrade:
      description: The connection now carries the node link.
  schemas:
    Credits: {type: string, pattern: '^-?[0-9]+(\.[0-9]{1,6})?$'}
    Digest: {type: string, pattern: '^[0-9a-f]{64}$'}
    JobStateName: {type: string, enum: [held, waiting, running, accepted, failed, cancelled]}
    Problem:
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code: {type: string}
        hint: {type: string}
        pointer: {type: string}
        errors:
          type: array
          items:
            type: object
            required: [line, column, pointer, detail, hint]
            properties:
              {line: {type: integer}, column: {type: integer}, pointer: {type: string},
               detail: {type: string}, hint: {type: string}}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string}
    Document:
      type: object
      required: [openapi, paths]
      properties:
        openapi: {type: string}
        paths: {type: object, additionalProperties: true}
        info: {type: object, additionalProperties: true}
        components: {type: object, additionalProperties: true}
    Info:
      type: object
      required: [protocol, version, cluster, user, admin, now_us, commit, isolation]
      properties:
        protocol: {type: integer}
        version: {type: string}
        cluster: {type: string}
        user: {type: string}
        admin: {type: boolean}
        now_us: {type: integer}
        scope: {type: string}
        manages_agents: {type: boolean}
        tiers: {type: array, items: {type: string}}
        dispute_window_s: {type: integer}
        dispute_bond: {$ref: "#/components/schemas/Credits"}
        min_quorum: {type: integer}
        commit: {type: string}
        isolation: {type: string}
        idempotency_keys: {type: boolean, description: Whether the header Idempotency-Key works}
    Condition:
      type: object
      required: [name, state, found, help]
      properties:
        name: {type: string}
        state: {type: string, enum: [ok, warning, problem]}
        found: {type: string}
        help: {type: string}
    Conditions:
      type: object
      required: [conditions]
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}}
    Overview:
      type: object
      required: [queue, tiers, results, flagged_nodes, screening, credits, open_disputes, history]
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}}
        queue:
          type: object
          required: [held, waiting, running]
          properties:
            {held: {type: integer}, waiting: {type: integer}, running: {type: integer},
             oldest_us: {type: integer}}
        tiers:
          type: array
          items:
            type: object
            required: [name, nodes, cores, busy]
            properties:
              name: {type: string}
              nodes:
                type: object
                description: Counts by state
                additionalProperties: {type: integer}
              cores: {type: integer}
              busy: {type: integer}
        results:
          type: object
          required: [valid, invalid, errors]
          properties: {valid: {type: integer}, invalid: {type: integer}, errors: {type: integer}}
        flagged_nodes: {type: integer}
        screening:
          type: object
          required: [periodic, nodes, tested, swept, window_s, passed, failed]
          properties:
            {periodic: {type: boolean}, nodes: {type: integer}, tested: {type: integer},
             swept: {type: integer}, window_s: {type: integer}, passed: {type: integer},
             failed: {type: integer}}
        credits:
          type: object
          required: [held, unvested, earned, staked]
          properties:
            held: {$ref: "#/components/schemas/Credits"}
            unvested: {$ref: "#/components/schemas/Credits"}
            earned: {$ref: "#/components/schemas/Credits"}
            staked: {$ref: "#/components/schemas/Credits"}
        open_disputes: {type: integer}
        history:
          type: object
          description: Columns since nexad's start, for at most a day. Utilization has one for each tier.
          required: [time_us, waiting, running, utilization]
          properties:
            time_us: {type: array, items: {type: integer}}
            waiting: {type: array, items: {type: number}}
            running: {type: array, items: {type: number}}
            utilization: {type: array, items: {type: array, items: {type: number}}}
    Network:
      type: object
      required: [jobs, nodes, links]
      properties:
        jobs: {type: integer}
        nodes:
          type: array
          items:
            type: object
            required: [name, owner, site, tier, state]
            properties:
              {name: {type: string}, owner: {type: string}, site: {type: string},
               tier: {type: string}, state: {type: string}}
        links:
          type: array
          description: The members a and b are indexes into nodes.
          items:
            type: object
            required: [a, b, agreed, differed]
            properties:
              {a: {type: integer}, b: {type: integer}, agreed: {type: integer},
               differed: {type: integer}}
    Reputation:
      type: object
      required: [points]
      properties:
        points:
          type: array
          items:
            type: object
            required: [time_us, reputation_ppm]
            properties: {time_us: {type: integer}, reputation_ppm: {type: integer}}
    Terms:
      type: object
      properties:
        price: {$ref: "#/components/schemas/Credits"}
        stake: {$ref: "#/components/schemas/Credits"}
        listed: {type: boolean}
    NewSignInLink:
      type: object
      properties:
        user: {type: string}
    SignInLink:
      type: object
      required: [user, url, self_signed, expires_us, code]
      properties:
        user: {type: string}
        url: {type: string}
        self_signed: {type: boolean}
        expires_us: {type: integer}
        code: {type: string}
    SignInCode:
      type: object
      required: [code]
      properties:
        code: {type: string}
    BrowserSession:
      type: object
      required: [csrf, expires_s]
      properties:
        csrf: {type: string}
        expires_s: {type: integer}
    SignedOut:
      type: object
      required: [closed]
      properties:
        closed: {type: boolean}
    Input:
      type: object
      required: [sha256]
      properties:
        sha256: {$ref: "#/components/schemas/Digest"}
    InputSearch:
      type: object
      required: [sha256]
      properties:
        sha256: {type: array, items: {$ref: "#/components/schemas/Digest"}}
    FoundInputs:
      type: object
      required: [found]
      properties:
        found: {type: array, items: {$ref: "#/components/schemas/Digest"}}
    Scalar: {type: [string, number, boolean], description: Read as text; nexad sends a string}
    Amount:
      description: Credits in a job; nexad sends a string
      anyOf:
        - {type: number, minimum: 0, maximum: 1000000000}
        - {$ref: "#/components/schemas/Credits"}
    Size: {type: string, pattern: '^\s*[0-9]+(\.[0-9]+)?\s*([kKMGTP](i|iB)?)\s*$'}
    Duration: {type: string, pattern: '^\s*[0-9][0-9.:\- dhmsinuµ]*$'}
    JobInputs:
      type: array
      items:
        anyOf:
          - {$ref: "#/components/schemas/Scalar"}
          - type: object
            required: [from]
            properties:
              from: {$ref: "#/components/schemas/Scalar"}
              name: {$ref: "#/components/schemas/Scalar"}
              sha256: {type: string, pattern: '^[0-9a-fA-F]{64}$'}
              executable: {type: boolean}
              packed: {type: boolean}
              gathered:
                type: object
                properties:
                  indexes: {$ref: "#/components/schemas/Scalar"}
                  jobs: {$ref: "#/components/schemas/Scalar"}
                  naming:
                    type: object
                    properties:
                      variables: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
                      name_by: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
                      digits: {type: integer, minimum: 0, maximum: 10}
    IndexRange: {type: string, pattern: '^[0-9]+-[0-9]+(:[1-9][0-9]*)?$'}
    Values: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
    ArrayDescription:
      type: object
      properties:
        range: {$ref: "#/components/schemas/IndexRange"}
        values:
          anyOf:
            - {$ref: "#/components/schemas/Values"}
            - {type: object, additionalProperties: {$ref: "#/components/schemas/Values"}}
        csv: {$ref: "#/components/schemas/Scalar"}
        files: {$ref: "#/components/schemas/Scalar"}
        tasks:
          type: array
          items:
            type: object
            properties:
              environment:
                {type: object, additionalProperties: {$ref: "#/components/schemas/Scalar"}}
              inputs: {$ref: "#/components/schemas/JobInputs"}
        follow: {$ref: "#/components/schemas/Scalar"}
        name_by:
          anyOf:
            - {$ref: "#/components/schemas/Scalar"}
            - {type: array, items: {$ref: "#/components/schemas/Scalar"}}
        max_failures: {type: integer, minimum: 1, maximum: 100000}
    # tests/cli/api_schemas.py compares this with schemas/job.schema.json. It has no defaults,
    # because client generators make a key with a default mandatory.
    JobDescription:
      type: object
      description: >-
        The keys of a job file, which 'nexa schema job' explains. nexad rejects a job with unknown
        keys.
      required: [name, outputs]
      properties:
        version: {type: integer, minimum: 1, maximum: 1}
        name: {$ref: "#/components/schemas/Scalar"}
        command: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
        script: {$ref: "#/components/schemas/Scalar"}
        container:
          type: object
          required: [image]
          properties: {image: {$ref: "#/components/schemas/Scalar"}}
        software: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
        isolation: {enum: [sandbox, native]}
        native:
          type: object
          properties:
            directory: {$ref: "#/components/schemas/Scalar"}
            snapshot: {$ref: "#/components/schemas/Scalar"}
            writable: {type: array, items: {$ref: "#/components/schemas/Scalar"}}
        resources:
          type: object
          properties:
            {cores: {type: integer, minimum: 1, maximum: 65536},
             memory: {$ref: "#/components/schemas/Size"}, disk: {$ref: "#/components/schemas/Size"},
             gpus: {type: integer, minimum: 0, maximum: 1024},
             gpu_type: {$ref: "#/components/schemas/Scalar"},
             gpu_memory: {$ref: "#/components/schemas/Size"},
             processes: {type: integer, minimum: 1, maximum: 1000000},
             files: {type: integer, minimum: 1, maximum: 100000000},
             nodes: {type: integer, minimum: 0, maximum: 1000000},
             tasks: {type: integer, minimum: 0, maximum: 1000000}, exclusive: {type: boolean}}
        tier: {$ref: "#/components/schemas/Scalar"}
        capability: {$ref: "#/components/schemas/Scalar"}
        time_limit: {$ref: "#/components/schemas/Duration"}
        inputs: {$ref: "#/components/schemas/JobInputs"}
        outputs:
          type: array
          items:
            anyOf:
              - {$ref: "#/components/schemas/Scalar"}
              - type: object
                required: [path]
                properties:
                  {path: {$ref: "#/components/schemas/Scalar"},
                   comparator: {$ref: "#/components/schemas/Scalar"}, optional: {type: boolean},
                   compare: {type: boolean}, unpack: {type: boolean},
                   print: {$ref: "#/components/schemas/Scalar"},
                   ignore_lines: {type: array, items: {$ref: "#/components/schemas/Scalar"}}}
        network: {type: boolean}
        offsite: {type: boolean}
        provider: {$ref: "#/components/schemas/Scalar"}
        redundancy:
          type: object
          properties:
            policy: {enum: [fixed, adaptive, credibility, arbitrated]}
            target_nresults: {type: integer, minimum: 1, maximum: 48}
            min_quorum: {type: integer, minimum: 1, maximum: 48}
            max_error_results: {type: integer, minimum: 1, maximum: 1000}
            max_total_results: {type: integer, minimum: 1, maximum: 48}
            max_success_results: {type: integer, minimum: 1, maximum: 1000}
            delay_bound: {$ref: "#/components/schemas/Duration"}
            distinct: {type: array, items: {enum: [machine, owner, rack, site]}}
            hr: {enum: [none, isa, uarch, image]}
        price:
          type: object
          properties:
            max: {$ref: "#/components/schemas/Amount"}
            max_per_core_hour: {$ref: "#/components/schemas/Amount"}
            bounty: {$ref: "#/components/schemas/Amount"}
            sponsor: {$ref: "#/components/schemas/Scalar"}
        deadline: {type: string, pattern: '^\s*[0-9][0-9.:+\-TtZz dhmsinuµ]*$'}
        after:
          type: array
          items:
            anyOf:
              - {type: integer, minimum: 0, maximum: 4294967295}
              - {type: string, pattern: '^[0-9]+_.+$'}
        array:
          anyOf:
            - {$ref: "#/components/schemas/IndexRange"}
            - {$ref: "#/components/schemas/ArrayDescription"}
        slurm:
          type: object
          properties:
            account: {$ref: "#/components/schemas/Scalar"}
            qos: {$ref: "#/components/schemas/Scalar"}
            reservation: {$ref: "#/components/schemas/Scalar"}
            licenses: {$ref: "#/components/schemas/Scalar"}
            partition: {$ref: "#/components/schemas/Scalar"}
            constraint: {$ref: "#/components/schemas/Scalar"}
            exclude: {$ref: "#/components/schemas/Scalar"}
            nodelist: {$ref: "#/components/schemas/Scalar"}
            request: {$ref: "#/components/schemas/Scalar"}
        environment: {type: object, additionalProperties: {$ref: "#/components/schemas/Scalar"}}
        tags: {type: object, additionalProperties: {$ref: "#/components/schemas/Scalar"}}
    Warning:
      type: object
      required: [code, message, hint]
      properties:
        {code: {type: string}, message: {type: string}, hint: {type: string},
         pointer: {type: string}}
    Quote:
      type: object
      required: [worst_case, per_replica]
      properties:
        worst_case: {$ref: "#/components/schemas/Credits"}
        per_replica: {$ref: "#/components/schemas/Credits"}
    JobNumber:
      type: object
      required: [job]
      properties:
        job: {type: integer}
    Submitted:
      type: object
      properties:
        jobs:
          type: array
          items:
            type: object
            required: [job, index]
            properties: {job: {type: integer}, index: {type: integer}}
        array: {type: integer}
        reused: {type: integer}
        quote: {$ref: "#/components/schemas/Quote"}
        warnings: {type: array, items: {$ref: "#/components/schemas/Warning"}}
        possible: {type: boolean}
        reasons:
          type: array
          items:
            type: object
            required: [code, text, hint, pointer]
            properties:
              {code: {type: string}, text: {type: string}, hint: {type: string},
               pointer: {type: string}}
        contract: {$ref: "#/components/schemas/Digest"}
    SubmittedWorkflow:
      type: object
      required: [steps, cancelled]
      properties:
        cancelled: {type: integer, description: Open jobs of earlier versions}
        steps:
          type: array
          items:
            type: object
            required:
              [step, job, array, kept, submitted, first_submitted, worst_case, reasons, warnings]
            properties:
              step: {type: string}
              job: {type: integer, description: The ID of its job or array}
              array: {type: boolean}
              kept: {type: integer}
              submitted: {type: integer}
              first_submitted: {type: integer, description: The IDs of the others follow}
              worst_case: {$ref: "#/components/schemas/Credits"}
              warnings: {type: array, items: {$ref: "#/components/schemas/Warning"}}
              reasons:
                type: array
                items:
                  type: object
                  required: [text, jobs]
                  properties: {text: {type: string}, jobs: {type: integer}}
    TaskTable:
      type: object
      required: [array, named, variables, csv, tasks]
      properties:
        array: {type: integer}
        named: {type: boolean, description: The array has name_by}
        variables: {type: array, items: {type: string}}
        csv: {type: string, description: The first line of the file}
        next_cursor: {type: string}
        tasks:
          type: array
          items:
            type: object
            required: [index, directory, job, state, assurance, values, csv]
            properties:
              {index: {type: integer}, directory: {type: string}, job: {type: integer},
               state: {type: string}, assurance: {type: string}, csv: {type: string},
               values: {type: array, items: {type: string}}}
    Assurance:
      type: object
      description: >-
        How far the result of a decided job is verified. Only the level compared is verified.
        With partly, some values could be neither confirmed nor disputed.
        With node_record, one node's result was accepted without comparison; a job with
        redundancy.min_quorum of 2 or more is always compared. Job events have this member too.
      required: [level, compared_with, partial]
      properties:
        level: {type: string, enum: [compared, partly, node_record, unverified]}
        compared_with: {type: integer, description: Other independent results that agree}
        partial: {type: boolean, description: The job excludes parts from the comparison}
        reason: {type: string, description: Why it is unverified}
    Replaced:
      type: integer
      description: When an accepted result was found wrong and replaced. Job events have it too.
    PurgedFiles:
      type: object
      required: [time_us, outputs, logs, inputs]
      properties:
        {time_us: {type: integer}, outputs: {type: boolean}, logs: {type: boolean},
         inputs: {type: boolean},
         by: {type: string, description: Absent if the retention limits deleted the files}}
    ArrayTask:
      type: object
      required: [first, index]
      properties: {first: {type: integer}, index: {type: integer}}
    Money:
      type: object
      required: [held, reward, pending, fee, arbitration, refund, in_escrow, bounty_paid]
      properties:
        held: {$ref: "#/components/schemas/Credits"}
        reward: {$ref: "#/components/schemas/Credits"}
        pending: {$ref: "#/components/schemas/Credits"}
        fee: {$ref: "#/components/schemas/Credits"}
        arbitration: {$ref: "#/components/schemas/Credits"}
        refund: {$ref: "#/components/schemas/Credits"}
        in_escrow: {$ref: "#/components/schemas/Credits"}
        bounty_paid: {$ref: "#/components/schemas/Credits"}
    LedgerEntry:
      type: object
      required: [entry, what]
      properties:
        {entry: {type: integer}, what: {type: string}, kind: {type: string},
         amount: {$ref: "#/components/schemas/Credits"}, from: {type: string}, to: {type: string}}
    JobRow:
      type: object
      required: [job, name, user, state, submitted_us, cores, tier, replicas]
      properties:
        job: {type: integer}
        name: {type: string}
        user: {type: string}
        state: {$ref: "#/components/schemas/JobStateName"}
        submitted_us: {type: integer}
        started_us: {type: integer}
        ended_us: {type: integer}
        reason: {type: string}
        cores: {type: integer}
        tier: {type: string}
        replicas:
          type: object
          required: [running, committed, ended]
          properties: {running: {type: integer}, committed: {type: integer}, ended: {type: integer}}
        assurance: {$ref: "#/components/schemas/Assurance"}
        replaced_us: {$ref: "#/components/schemas/Replaced"}
        purged: {$ref: "#/components/schemas/PurgedFiles"}
        array: {$ref: "#/components/schemas/ArrayTask"}
        values: {type: string, description: "The variables of a task, shortened for people"}
        blocked: {type: boolean, description: No suitable node is available}
        until_us: {type: integer, description: When the wait is expected to end}
    Array:
      type: object
      required: [array, name, user, submitted_us, size, counts]
      properties:
        array: {type: integer}
        name: {type: string}
        user: {type: string}
        submitted_us: {type: integer}
        size: {type: integer}
        counts: {type: object, additionalProperties: {type: integer}}
        tasks:
          type: array
          description: Not in lists
          items:
            type: object
            required: [job, index, state]
            properties:
              {job: {type: integer}, index: {type: integer},
               state: {$ref: "#/components/schemas/JobStateName"}}
    CancelledTasks:
      type: object
      required: [jobs]
      properties:
        jobs: {type: array, items: {$ref: "#/components/schemas/JobState"}}
    Workflow:
      type: object
      required: [name, user, submitted_us, steps]
      properties:
        directory: {type: string}
        name: {type: string}
        user: {type: string}
        submitted_us: {type: integer}
        steps:
          type: array
          items:
            type: object
            required: [step, size, counts]
            properties:
              {step: {type: string}, job: {type: integer}, array: {type: integer},
               size: {type: integer}, counts: {type: object, additionalProperties: {type: integer}}}
    Resubmission:
      type: object
      required: [jobs]
      properties:
        jobs:
          type: array
          description: Job IDs and selectors, each after those that it depends on
          items: {type: string}
    Resubmitted:
      type: object
      required: [jobs]
      properties:
        jobs:
          type: array
          items:
            type: object
            required: [job, replaces]
            properties: {job: {type: integer}, replaces: {type: integer}}
    LogPart:
      type: object
      required: [job, verified, offset, data, ended]
      properties:
        job: {type: integer}
        verified: {type: boolean, description: Always false}
        offset: {type: integer, description: Later than the one asked for if bytes were dropped}
        data: {type: string, description: Base64}
        ended: {type: boolean}
        replica: {type: integer, description: Absent while none has started}
        attempt: {type: integer}
        run: {type: integer, description: Changes when an agent starts the replica again}
        node: {type: string}
        abandoned: {type: string, description: Why the replica was stopped or lost}
    JobList:
      type: object
      required: [jobs]
      properties:
        jobs: {type: array, items: {$ref: "#/components/schemas/JobRow"}}
        arrays: {type: array, items: {$ref: "#/components/schemas/Array"}}
        workflows: {type: array, items: {$ref: "#/components/schemas/Workflow"}}
        next_cursor: {type: string}
        replaced:
          type: array
          description: The caller's jobs whose results were replaced in the last seven days.
          items:
            type: object
            required: [job, replaced_us]
            properties: {job: {type: integer}, replaced_us: {type: integer}}
    Replica:
      type: object
      required: [replica, node, owner, tier, state, purpose, started_us]
      properties:
        replica: {type: integer}
        node: {type: string}
        owner: {type: string}
        tier: {type: string}
        state: {type: string}
        purpose: {type: string}
        started_us: {type: integer}
        ended_us: {type: integer}
        failure:
          type: object
          required: [how, message]
          properties: {how: {type: string}, message: {type: string}}
        other_nodes: {type: array, items: {type: string}}
        exit_status: {type: integer}
        usage:
          type: object
          required: [wall_us, core_us, memory_peak_kib]
          properties:
            {wall_us: {type: integer}, core_us: {type: integer}, memory_peak_kib: {type: integer}}
    Job:
      type: object
      required:
        [job, name, user, state, description, quote, replicas, submitted_us, cores, tier, contract]
      properties:
        job: {type: integer}
        name: {type: string}
        user: {type: string}
        state: {$ref: "#/components/schemas/JobStateName"}
        reason: {type: string}
        description: {$ref: "#/components/schemas/JobDescription"}
        quote: {$ref: "#/components/schemas/Quote"}
        money: {$ref: "#/components/schemas/Money"}
        replicas: {type: array, items: {$ref: "#/components/schemas/Replica"}}
        provider: {type: string}
        rating: {$ref: "#/components/schemas/Rating"}
        assurance: {$ref: "#/components/schemas/Assurance"}
        replaced_us: {$ref: "#/components/schemas/Replaced"}
        submitted_us: {type: integer}
        started_us: {type: integer}
        ended_us: {type: integer}
        cores: {type: integer}
        tier: {type: string}
        contract: {$ref: "#/components/schemas/Digest"}
        purged: {$ref: "#/components/schemas/PurgedFiles"}
        array: {$ref: "#/components/schemas/ArrayTask"}
        values: {type: string, description: "The variables of a task, shortened for people"}
        control_of: {type: string, description: The node that this control job tests}
        blocked: {type: boolean, description: No suitable node is available}
        until_us: {type: integer, description: When the wait is expected to end}
    JobState:
      type: object
      required: [job, state]
      properties:
        job: {type: integer}
        state: {$ref: "#/components/schemas/JobStateName"}
    Wait:
      type: object
      required: [job]
      properties:
        job: {type: array, items: {type: integer}}
    JobEvent:
      type: object
      required: [job, name, user, state, running]
      properties:
        {job: {type: integer}, name: {type: string}, user: {type: string},
         state: {$ref: "#/components/schemas/JobStateName"}, running: {type: integer},
         assurance: {$ref: "#/components/schemas/Assurance"},
         replaced_us: {$ref: "#/components/schemas/Replaced"}}
    NodeEvent:
      type: object
      required: [node, tier, state]
      properties: {node: {type: string}, tier: {type: string}, state: {type: string}}
    Progress:
      type: object
      required: [job, state, replicas]
      properties:
        job: {type: integer}
        state: {$ref: "#/components/schemas/JobStateName"}
        reason: {type: string}
        blocked: {type: boolean}
        until_us: {type: integer}
        replicas:
          type: array
          items:
            type: object
            required: [replica, node, owner, tier, state, started_us]
            properties:
              {replica: {type: integer}, node: {type: string}, owner: {type: string},
               tier: {type: string}, state: {type: string}, started_us: {type: integer},
               other_nodes: {type: array, items: {type: string}}, failure: {type: string}}
        assurance: {$ref: "#/components/schemas/Assurance"}
        replaced_us: {$ref: "#/components/schemas/Replaced"}
    Outcomes:
      type: object
      required: [jobs]
      properties:
        jobs:
          type: array
          items:
            type: object
            required: [job, state, outcome, assurance]
            properties:
              {job: {type: integer}, state: {$ref: "#/components/schemas/JobStateName"},
               outcome: {type: string}, assurance: {$ref: "#/components/schemas/Assurance"},
               replaced_us: {$ref: "#/components/schemas/Replaced"}}
    Explanation:
      type: object
      required: [job, state, text]
      properties:
        job: {type: integer}
        state: {$ref: "#/components/schemas/JobStateName"}
        text: {type: string}
        explanation:
          type: object
          required:
            [decisive, position, queue_length, slots_needed, slots_available, nodes_suitable, nodes]
          properties:
            decisive: {type: string}
            position: {type: integer}
            queue_length: {type: integer}
            slots_needed: {type: integer}
            slots_available: {type: integer}
            nodes_suitable: {type: integer}
            nodes:
              type: array
              items:
                type: object
                required: [code, nodes]
                properties: {code: {type: string}, nodes: {type: integer}}
            blocked_by: {type: integer}
            start_estimate_us: {type: integer}
    Assignment:
      type: object
      required: [node]
      properties:
        node: {type: string}
    Purged:
      type: object
      required: [job, deferred]
      properties:
        job: {type: integer}
        deferred:
          type: array
          description: Kept while other jobs need them
          items: {type: string, enum: [outputs, inputs]}
    Rating:
      type: object
      required: [stars]
      properties:
        stars: {type: integer}
        comment: {type: string}
    VerdictReplica:
      allOf:
        - {$ref: "#/components/schemas/Replica"}
        - type: object
          required: [ground, weight, trusted]
          properties:
            {ground: {type: string}, weight: {type: integer}, trusted: {type: boolean},
             against: {type: integer}, host_class: {type: string}, kept_files: {type: boolean},
             digest: {$ref: "#/components/schemas/Digest"},
             commitment: {$ref: "#/components/schemas/Digest"}}
    Difference:
      type: object
      required: [cause, explanation, remedy, count]
      properties:
        cause: {type: string}
        explanation: {type: string}
        remedy: {type: string}
        count: {type: integer}
        member: {type: string}
        line: {type: integer}
        offset: {type: integer}
        detail: {type: string}
        values:
          type: array
          items:
            type: object
            required: [replica, text]
            properties: {replica: {type: integer}, text: {type: string}}
    Suggestion:
      type: object
      description: Rules for the outputs under which the results would agree
      required: [yaml, outputs]
      properties:
        yaml: {type: string}
        outputs:
          type: array
          items:
            type: object
            required: [path, comparator]
            properties:
              {path: {type: string}, comparator: {type: string}, optional: {type: boolean},
               compare: {type: boolean}, unpack: {type: boolean},
               ignore_lines: {type: array, items: {type: string}}, print: {type: string}}
        warnings: {type: array, items: {type: string}}
        shared_comparator: {type: string}
    Diagnosis:
      type: object
      required: [differing, agreeing, uncompared, differing_count, agreeing_count, uncompared_count]
      properties:
        differing:
          type: array
          items:
            type: object
            required: [name, differences]
            properties:
              {name: {type: string},
               differences: {type: array, items: {$ref: "#/components/schemas/Difference"}},
               lines: {type: integer}, lines_to_ignore: {type: integer},
               masked_lines: {type: array, items: {type: string}}}
        agreeing: {type: array, items: {type: string}}
        uncompared: {type: array, items: {type: string}}
        differing_count: {type: integer}
        agreeing_count: {type: integer}
        uncompared_count: {type: integer}
        suggestion: {$ref: "#/components/schemas/Suggestion"}
    StdoutDifference:
      type: object
      required: [differing_lines, lines]
      properties:
        differing_lines: {type: integer}
        order_differs: {type: boolean}
        truncated: {type: boolean}
        lines:
          type: array
          items:
            type: object
            required: [line, texts]
            properties: {line: {type: integer}, texts: {type: array, items: {type: string}}}
        replicas: {type: array, items: {type: integer}}
    Verdict:
      type: object
      required:
        [job, outcome, rule, quorum, replicas, comparisons, ledger, name, decided_us, contract,
         revised]
      properties:
        job: {type: integer}
        outcome: {type: string}
        rule: {type: string}
        reason: {type: string}
        canonical: {type: integer}
        digest: {$ref: "#/components/schemas/Digest"}
        quorum:
          type: object
          required: [agreeing, of]
          properties: {agreeing: {type: integer}, of: {type: integer}}
        replicas: {type: array, items: {$ref: "#/components/schemas/VerdictReplica"}}
        comparisons:
          type: array
          items:
            type: object
            required: [a, b, equal]
            properties:
              {a: {type: integer}, b: {type: integer}, equal: {type: boolean},
               distance_ppm: {type: integer}, rounding: {type: boolean}, unjudged: {type: boolean},
               reason: {type: string}}
        ledger:
          type: object
          required: [journal, entries]
          properties:
            journal: {type: string}
            entries: {type: array, items: {$ref: "#/components/schemas/LedgerEntry"}}
        assurance: {$ref: "#/components/schemas/Assurance"}
        replaced_us: {$ref: "#/components/schemas/Replaced"}
        used_by:
          type: array
          description: The jobs that used a result that was replaced.
          items:
            type: object
            required: [job, name, use]
            properties:
              job: {type: integer}
              name: {type: string}
              use: {type: string, enum: [dependency, input, indirect]}
        used_by_complete: {type: boolean}
        name: {type: string}
        why: {type: string}
        confirmed: {type: boolean}
        decided_us: {type: integer}
        contract: {$ref: "#/components/schemas/Digest"}
        money: {$ref: "#/components/schemas/Money"}
        purged: {$ref: "#/components/schemas/PurgedFiles"}
        revised:
          type: array
          items:
            type: object
            required: [time_us, why, canonical_changed, canonical]
            properties:
              {time_us: {type: integer}, why: {type: string}, canonical_changed: {type: boolean},
               canonical: {type: integer}}
        diagnosis: {$ref: "#/components/schemas/Diagnosis"}
        disputed_stdout: {$ref: "#/components/schemas/StdoutDifference"}
        warnings: {type: array, items: {$ref: "#/components/schemas/Warning"}}
        stderr_line: {type: string, description: The last line of the standard error}
        skipped_check: {type: string, enum: [spot_check, cross_class]}
        host_classes:
          type: object
          properties:
            {paired_by: {type: string}, learned_from: {type: integer}, diverges: {type: boolean},
             contradicted: {type: boolean}, suggestion: {$ref: "#/components/schemas/Suggestion"}}
        native:
          type: object
          required: [files, file_count]
          properties:
            files: {type: array, items: {type: string}}
            file_count: {type: integer}
            disputed: {type: array, items: {$ref: "#/components/schemas/DisputedLines"}}
            disputed_count: {type: integer}
            unverified: {type: array, items: {$ref: "#/components/schemas/JudgedLines"}}
            unverified_count: {type: integer}
            excused: {type: array, items: {$ref: "#/components/schemas/JudgedLines"}}
            excused_count: {type: integer}
            stdout: {$ref: "#/components/schemas/StdoutDifference"}
        unverified:
          type: array
          items:
            type: object
            required: [path, part]
            properties: {path: {type: string}, part: {type: string}}
    ResultFile:
      type: object
      required: [name, kind, bytes, sha256, verified, executable]
      properties:
        name: {type: string}
        kind: {type: string}
        bytes: {type: integer}
        sha256: {$ref: "#/components/schemas/Digest"}
        verified: {type: boolean}
        executable: {type: boolean}
        unverified_part: {type: string}
        target: {type: string, description: Of a symbolic link}
    Result:
      type: object
      required: [job, outcome, replica, verified, files]
      properties:
        job: {type: integer}
        outcome: {type: string}
        replica: {type: integer}
        verified: {type: boolean}
        files: {type: array, items: {$ref: "#/components/schemas/ResultFile"}}
        assurance: {$ref: "#/components/schemas/Assurance"}
        replaced_us: {$ref: "#/components/schemas/Replaced"}
        warnings: {type: array, items: {$ref: "#/components/schemas/Warning"}}
        stderr_line: {type: string, description: The last line of the standard error}
        damage: {type: string}
    Download:
      type: object
      description: A file or log has bytes and executable, an archive all but executable, an input none.
      properties:
        {bytes: {type: integer}, executable: {type: boolean}, job: {type: integer},
         name: {type: string}, signature: {type: string}, public_key: {type: string},
         verifier: {type: string},
         warnings: {type: array, items: {$ref: "#/components/schemas/Warning"}},
         assurance: {$ref: "#/components/schemas/Assurance"},
         replaced_us: {$ref: "#/components/schemas/Replaced"}}
    Escrow:
      type: object
      required: [job, state, quote, entries]
      properties:
        job: {type: integer}
        state: {$ref: "#/components/schemas/JobStateName"}
        quote: {$ref: "#/components/schemas/Quote"}
        money: {$ref: "#/components/schemas/Money"}
        entries: {type: array, items: {$ref: "#/components/schemas/LedgerEntry"}}
    Payment:
      type: object
      required: [replica, node, started_us, seconds, accrual, held]
      properties:
        replica: {type: integer}
        node: {type: string}
        started_us: {type: integer}
        ended_us: {type: integer}
        seconds: {type: integer}
        word: {$ref: "#/components/schemas/Digest"}
        earned: {$ref: "#/components/schemas/Credits"}
        accrual:
          type: array
          description: "The price after each second, or after evenly spaced ones for a long replica"
          items:
            type: object
            required: [second, credits]
            properties: {second: {type: integer}, credits: {$ref: "#/components/schemas/Credits"}}
        held: {$ref: "#/components/schemas/Credits"}
    Payments:
      type: object
      required: [job, mode, replicas]
      properties:
        job: {type: integer}
        mode: {type: string}
        replicas: {type: array, items: {$ref: "#/components/schemas/Payment"}}
    NodeRating:
      type: object
      required: [stars, count]
      properties: {stars: {type: number}, count: {type: integer}}
    NodeResults:
      type: object
      required: [valid, invalid, inconclusive, errors, late, aborted]
      properties:
        {valid: {type: integer}, invalid: {type: integer}, inconclusive: {type: integer},
         errors: {type: integer}, late: {type: integer}, aborted: {type: integer}}
    Controls:
      type: object
      required: [passed, failed, inconclusive]
      properties:
        {passed: {type: integer}, failed: {type: integer}, inconclusive: {type: integer},
         problem: {type: string}, summary: {type: string}, last_clean_us: {type: integer},
         last_fault_us: {type: integer}, doubted_since_us: {type: integer}}
    Node:
      type: object
      required:
        [name, tier, owner, cores, gpus, memory_kib, state, running, price, stake, site,
         listed_price, rate, drained, assessment, controls]
      properties:
        name: {type: string}
        tier: {type: string}
        owner: {type: string}
        cores: {type: integer}
        gpus: {type: integer}
        memory_kib: {type: integer}
        state: {type: string}
        running: {type: integer}
        price: {$ref: "#/components/schemas/Credits"}
        stake: {$ref: "#/components/schemas/Credits"}
        rate: {$ref: "#/components/schemas/Credits"}
        trust: {type: string}
        reputation_ppm: {type: integer}
        idle: {type: string, description: Why the node runs nothing}
        declared_tier: {type: string, description: As in the cluster file or as claimed; tier is the effective one}
        degraded: {type: string, description: How the node falls short of its declaration}
        changing: {type: boolean, description: It drains before it takes a new definition}
        measured_speed: {type: string, description: As a multiple of the reference speed}
        notices: {type: array, items: {type: string}, description: Exclusions and corrections of pay}
        rating: {$ref: "#/components/schemas/NodeRating"}
        agent:
          type: object
          required: [claimed_tier, containers, paused, resting, listed, price, rate]
          properties:
            {claimed_tier: {type: string}, containers: {type: boolean}, paused: {type: boolean},
             resting: {type: boolean}, listed: {type: boolean},
             price: {$ref: "#/components/schemas/Credits"},
             rate: {$ref: "#/components/schemas/Credits"}, checked_us: {type: integer},
             seen_us: {type: integer}, left: {type: boolean}}
        earnings: {$ref: "#/components/schemas/Earnings"}
        site: {type: string}
        listed_price: {$ref: "#/components/schemas/Credits"}
        drained: {type: boolean}
        slurm_state: {type: string}
        slurm_reason: {type: string}
        assessment:
          type: object
          required: [status, evidence, breaker_open]
          properties:
            {status: {type: string}, evidence: {type: string}, breaker_open: {type: boolean},
             wrong_since_us: {type: integer}}
        controls: {$ref: "#/components/schemas/Controls"}
        estimate:
          type: object
          description: Wrong results, crashes and slowness of ordinary jobs; a score of 5 makes a suspect
          required: [score, evidence]
          properties: {score: {type: string}, evidence: {type: string}}
        fence:
          type: object
          required: [stage, since_us, job, reason]
          properties:
            {stage: {type: string}, since_us: {type: integer}, job: {type: integer},
             reason: {type: string}}
        waived: {type: string, description: Only in the response to a pardon; what the retest leaves out}
        pardon:
          type: object
          required: [time_us, by, reason, refund]
          properties:
            {time_us: {type: integer}, by: {type: string}, reason: {type: string},
             refund: {$ref: "#/components/schemas/Credits"}}
    NodeDetails:
      allOf:
        - {$ref: "#/components/schemas/Node"}
        - type: object
          required: [number, rack, host_class, capabilities]
          properties:
            number: {type: integer}
            matching_speed: {type: string}
            screening_rates: {type: array, items: {type: string}, description: "Rounds per second, oldest first"}
            rack: {type: string}
            host_class: {type: string}
            capabilities: {type: array, items: {type: string}}
            gpu_memory_kib: {type: integer}
            pending_rewards: {$ref: "#/components/schemas/Credits"}
            results: {$ref: "#/components/schemas/NodeResults"}
            expelled: {type: boolean}
            key: {type: string}
            unvested: {type: integer, description: Results that a conviction would reopen}
            quarantine:
              type: object
              required: [why]
              properties: {why: {type: string}, until_us: {type: integer}}
            accounts:
              type: object
              properties:
                node: {$ref: "#/components/schemas/Credits"}
                vest: {$ref: "#/components/schemas/Credits"}
                stake: {$ref: "#/components/schemas/Credits"}
            tests:
              type: array
              description: The last result of each test of the screenings
              items:
                type: object
                required: [name, scope, result, conclusive, place, detail, rounds, round_ms, job, time_us]
                properties:
                  name: {type: string}
                  scope: {enum: [core, gpu, node]}
                  result: {enum: [passed, failed, not_run]}
                  conclusive: {type: boolean, description: The failure shows faulty hardware}
                  place: {type: string}
                  detail: {type: string}
                  rounds: {type: integer}
                  round_ms: {type: string}
                  job: {type: integer}
                  time_us: {type: integer}
                  accusation: {type: string, description: Until the node has passed the test}
            wrong_results:
              type: array
              items:
                type: object
                required: [job, visible]
                properties: {job: {type: integer}, visible: {type: boolean}}
            outvoted_checks:
              type: array
              items:
                type: object
                required: [job, outcome, user, name, start_us, end_us]
                properties:
                  {job: {type: string}, outcome: {type: string}, user: {type: string},
                   name: {type: string}, start_us: {type: integer}, end_us: {type: integer}}
            strikes:
              type: array
              items:
                type: object
                required: [kind, job, replica, against, time_us]
                properties:
                  {kind: {type: string}, job: {type: integer}, replica: {type: integer},
                   against: {type: integer}, time_us: {type: integer}}
    NodeList:
      type: object
      required: [nodes]
      properties:
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        next_cursor: {type: string}
    Offer:
      type: object
      required: [cores, memory_kib]
      properties:
        cores: {type: integer}
        memory_kib: {type: integer}
        price: {$ref: "#/components/schemas/Credits"}
        stake: {$ref: "#/components/schemas/Credits"}
        containers: {type: boolean}
        listed: {type: boolean}
        revision: {type: integer}
    Registration:
      type: object
      required: [name, key, offer]
      properties:
        name: {type: string}
        key: {$ref: "#/components/schemas/Digest"}
        tier: {type: string}
        gpus: {type: integer}
        gpu_type: {type: string}
        gpu_memory_mib: {type: integer}
        figures:
          type: object
          description: Metrics of the tier catalogue and the benchmark, from which nexad finds the tier
          additionalProperties: {type: integer}
        offer: {$ref: "#/components/schemas/Offer"}
    Registered:
      type: object
      required: [cluster, node]
      properties:
        cluster: {type: string}
        node: {$ref: "#/components/schemas/Node"}
    Enrolled:
      type: object
      required: [cluster, node]
      properties:
        cluster: {type: string}
        node: {$ref: "#/components/schemas/Node"}
        token: {type: string, description: Of the new owner; only in the first response}
    Work:
      type: object
      required: [tasks, earned]
      properties:
        tasks:
          type: array
          items:
            type: object
            required: [job, replica, cores, state, started_us, earned]
            properties:
              {job: {type: integer}, replica: {type: integer}, cores: {type: integer},
               state: {type: string}, started_us: {type: integer}, ended_us: {type: integer},
               control: {type: boolean}, failure: {type: string},
               earned: {$ref: "#/components/schemas/Credits"}}
        earned:
          type: array
          items:
            type: object
            required: [time_us, credits]
            properties: {time_us: {type: integer}, credits: {$ref: "#/components/schemas/Credits"}}
    Earnings:
      type: object
      required: [earned, unvested, withdrawable, stake]
      properties:
        earned: {$ref: "#/components/schemas/Credits"}
        unvested: {$ref: "#/components/schemas/Credits"}
        withdrawable: {$ref: "#/components/schemas/Credits"}
        stake: {$ref: "#/components/schemas/Credits"}
        vested_by_us: {type: integer, description: When all rewards have vested at the latest}
    Statistics:
      type: object
      required: [name, state, running, controls]
      properties:
        name: {type: string}
        state: {type: string}
        running: {type: integer}
        results: {$ref: "#/components/schemas/NodeResults"}
        controls: {$ref: "#/components/schemas/Controls"}
        rating: {$ref: "#/components/schemas/NodeRating"}
        earnings: {$ref: "#/components/schemas/Earnings"}
        withdrawn: {$ref: "#/components/schemas/Credits"}
        owner: {type: string}
        trust: {type: string}
        reputation_ppm: {type: integer}
        idle: {type: string}
        measured_speed: {type: string}
        notices: {type: array, items: {type: string}, description: Exclusions and corrections of pay}
    Availability:
      type: object
      required: [paused]
      properties:
        paused: {type: boolean}
    Drain:
      type: object
      properties:
        undo: {type: boolean}
        for_repair:
          type: boolean
          description: Drain the node in Slurm, until it has passed a retest
    Pardon:
      type: object
      required: [reason]
      properties:
        reason: {type: string}
    Screening:
      type: object
      properties:
        nodes: {type: array, items: {type: string}}
        all: {type: boolean}
    Screenings:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [name, result, controls]
            properties:
              {name: {type: string}, result: {type: string}, detail: {type: string},
               hint: {type: string}, controls: {$ref: "#/components/schemas/Controls"}}
    Session:
      type: object
      required: [head, terms]
      properties:
        head: {$ref: "#/components/schemas/Digest"}
        terms: {$ref: "#/components/schemas/Terms"}
    Ticks:
      type: object
      required: [anchor, tick, word]
      properties:
        anchor: {$ref: "#/components/schemas/Digest"}
        tick: {type: integer}
        word: {$ref: "#/components/schemas/Digest"}
    HeldReplica:
      type: object
      required: [replica]
      properties:
        replica: {type: string}
        ticks: {$ref: "#/components/schemas/Ticks"}
        returned: {type: string, description: Why the agent gives the replica back}
        run: {type: integer, description: Changes when a followed replica starts again}
        printed:
          type: object
          description: By stream
          additionalProperties:
            type: object
            required: [offset, data]
            properties: {offset: {type: integer}, data: {type: string, description: Base64}}
    Heartbeat:
      type: object
      required: [previous, replicas]
      properties:
        previous: {$ref: "#/components/schemas/Digest"}
        resting: {type: boolean}
        leaving: {type: boolean}
        wait: {type: boolean}
        offer: {$ref: "#/components/schemas/Offer"}
        replicas: {type: array, items: {$ref: "#/components/schemas/HeldReplica"}}
        host_class: {type: string}
        unpacks: {type: boolean}
        process: {type: string, description: Drawn at random when the agent starts}
        rest: {type: string, description: "paused, hours, in_use or disk"}
        cached_jobs: {$ref: "#/components/schemas/CachedJobs"}
    CachedJobs:
      type: array
      maxItems: 200
      items: {type: object, required: [job], properties: {job: {type: integer}}}
    AssignedReplica:
      type: object
      required: [replica, tick]
      properties:
        replica: {type: string}
        tick: {type: integer}
        nonce:
          type: string
          description: "Differs when the ID names another replica, as after a restore"
        follow:
          type: object
          description: By stream, the offset from which nexad wants the log
          additionalProperties: {type: integer}
    Assigned:
      type: object
      required:
        [replicas, heartbeat_ms, revision, state, tier, rate, earnings, listed_price, idle, terms]
      properties:
        replicas: {type: array, items: {$ref: "#/components/schemas/AssignedReplica"}}
        heartbeat_ms: {type: integer}
        revision: {type: integer}
        state: {type: string}
        tier: {type: string}
        rate: {$ref: "#/components/schemas/Credits"}
        earnings: {$ref: "#/components/schemas/Earnings"}
        terms: {$ref: "#/components/schemas/Terms"}
        offer_error: {type: string}
        purges: {type: integer, description: Changes with each purge}
        purged_jobs: {$ref: "#/components/schemas/CachedJobs"}
        listed_price: {$ref: "#/components/schemas/Credits"}
        idle: {type: string, description: "Why the node runs nothing, or empty"}
        degraded: {type: string}
        measured_speed: {type: string}
        notices: {type: array, items: {type: string}, description: Exclusions and corrections of pay}
    Task:
      type: object
      required: [task, ticks, log_key, uploaded]
      properties:
        task: {type: string}
        ticks: {type: integer}
        log_key: {$ref: "#/components/schemas/Digest"}
        uploaded: {type: integer}
    Upload:
      type: object
      required: [uploaded]
      properties:
        uploaded: {type: integer}
    UploadEnd:
      type: object
      required: [sha256]
      properties:
        sha256: {$ref: "#/components/schemas/Digest"}
        ticks: {$ref: "#/components/schemas/Ticks"}
    Balance:
      type: object
      required: [account, balance, held, available]
      properties:
        account: {type: string}
        balance: {$ref: "#/components/schemas/Credits"}
        held: {$ref: "#/components/schemas/Credits"}
        available: {$ref: "#/components/schemas/Credits"}
        debt: {$ref: "#/components/schemas/Credits"}
        restriction: {type: string}
        welcome:
          $ref: "#/components/schemas/Credits"
          description: What a new user receives with the first job
        unknown_holder:
          type: boolean
          description: The grant opened an account for a name without a Unix account or token
    StatementLine:
      type: object
      required: [time_us, event, what, other, amount, balance, transfer]
      properties:
        time_us: {type: integer}
        event: {type: string}
        what: {type: string}
        job: {type: integer}
        other: {type: string}
        amount: {$ref: "#/components/schemas/Credits"}
        balance: {$ref: "#/components/schemas/Credits"}
        slurm_job: {type: integer}
        seconds: {type: integer}
        reserved: {$ref: "#/components/schemas/Credits"}
        released: {$ref: "#/components/schemas/Credits"}
        transfer: {type: string}
        net_cost: {$ref: "#/components/schemas/Credits"}
    Statement:
      type: object
      required: [account, opening, closing, held, lines]
      properties:
        account: {type: string}
        opening: {$ref: "#/components/schemas/Credits"}
        archived_until_us: {type: integer, description: "Lines up to this time have been archived, and count in `opening`."}
        closing: {$ref: "#/components/schemas/Credits"}
        held: {$ref: "#/components/schemas/Credits"}
        lines: {type: array, items: {$ref: "#/components/schemas/StatementLine"}}
        next_cursor: {type: string}
    Transfer:
      type: object
      required: [to, amount]
      properties:
        to: {type: string}
        amount: {$ref: "#/components/schemas/Credits"}
    Grant:
      type: object
      required: [user, amount]
      properties:
        user: {type: string}
        amount: {$ref: "#/components/schemas/Credits"}
    Bounty:
      type: object
      required: [job, bounty, tier, cores, offsite]
      properties:
        job: {type: integer}
        bounty: {$ref: "#/components/schemas/Credits"}
        tier: {type: string}
        cores: {type: integer}
        offsite: {type: boolean}
    Bounties:
      type: object
      required: [bounties]
      properties:
        bounties: {type: array, items: {$ref: "#/components/schemas/Bounty"}}
        next_cursor: {type: string}
    Sponsor:
      type: object
      required: [name, available, per_job, per_user]
      properties:
        name: {type: string}
        available: {$ref: "#/components/schemas/Credits"}
        per_job: {$ref: "#/components/schemas/Credits"}
        per_user: {$ref: "#/components/schemas/Credits"}
    Sponsors:
      type: object
      required: [sponsors]
      properties:
        sponsors: {type: array, items: {$ref: "#/components/schemas/Sponsor"}}
    Contributor:
      type: object
      required: [rank, nodes, valid_results, listed]
      properties:
        rank: {type: integer}
        owner: {type: string}
        nodes: {type: integer}
        valid_results: {type: integer}
        listed: {type: boolean}
        earned: {$ref: "#/components/schemas/Credits"}
    Leaderboard:
      type: object
      required: [contributors]
      properties:
        contributors: {type: array, items: {$ref: "#/components/schemas/Contributor"}}
        next_cursor: {type: string}
    Dispute:
      type: object
      required: [job]
      properties:
        job: {type: integer}
        bond: {$ref: "#/components/schemas/Credits"}
        deadline_us: {type: integer}
        by: {type: string}
        state: {type: string}
        opened_us: {type: integer}
    CheckedFile:
      type: object
      required: [name, detail]
      properties: {name: {type: string}, detail: {type: string}}
    JudgedLines:
      type: object
      description: Lines of one shape whose values are excused or unverified, and the first of them
      required: [name, cause, explanation, count, remembered]
      properties:
        {name: {type: string}, cause: {type: string}, explanation: {type: string},
         count: {type: integer}, remembered: {type: boolean}, member: {type: string},
         line: {type: integer}, text: {type: string}}
    DisputedLines:
      type: object
      description: The first such line of the outvoted run, and that of the other runs
      required: [name, count, text, other]
      properties:
        {name: {type: string}, count: {type: integer}, member: {type: string},
         line: {type: integer}, text: {type: string}, other: {type: string}}
    CheckDetails:
      type: object
      properties:
        {files: {type: integer}, moves: {type: integer}, log: {type: boolean},
         differing: {type: array, items: {$ref: "#/components/schemas/CheckedFile"}},
         masked: {type: array, items: {$ref: "#/components/schemas/CheckedFile"}},
         not_compared: {type: array, items: {$ref: "#/components/schemas/CheckedFile"}},
         disputed: {type: array, items: {$ref: "#/components/schemas/DisputedLines"}},
         unverified: {type: array, items: {$ref: "#/components/schemas/JudgedLines"}},
         excused: {type: array, items: {$ref: "#/components/schemas/JudgedLines"}},
         disputed_count: {type: integer}, unverified_count: {type: integer},
         excused_count: {type: integer}, variation: {type: string},
         differing_count: {type: integer}, masked_count: {type: integer},
         not_compared_count: {type: integer}, diagnosis: {$ref: "#/components/schemas/Diagnosis"},
         kept: {type: string}, damage: {type: string}}
    CheckOutcome: {enum: [pending, confirmed, partly, wrong, differs, derived, varies, unchecked]}
    Checks:
      type: object
      required: [checks]
      properties:
        checks:
          type: array
          items:
            type: object
            required:
              [job, outcome, reason, check, user, name, program, nodes, sampled_by_site, ended_us,
               replicas]
            properties:
              job: {type: string}
              outcome: {$ref: "#/components/schemas/CheckOutcome"}
              derived_from: {type: string, description: The outvoted job on whose file it depends}
              reason: {type: string}
              obstacle: {type: string, description: Why it is unchecked}
              check: {type: integer}
              user: {type: string}
              name: {type: string}
              program: {type: string}
              nodes: {type: string}
              sampled_by_site: {type: boolean}
              ended_us: {type: integer}
              runs: {type: integer}
              notice_pending: {type: boolean}
              repeats:
                type: array
                items:
                  type: object
                  required: [check, nodes, outcome, reason, by]
                  properties:
                    {check: {type: integer}, nodes: {type: string}, reason: {type: string},
                     outcome: {enum: [pending, same, different, unchecked]}, by: {type: string}}
              replicas:
                type: array
                items:
                  type: object
                  required: [replica, nodes, matches_job]
                  properties:
                    {replica: {type: integer}, nodes: {type: string}, matches_job: {type: boolean}}
              details:
                $ref: "#/components/schemas/CheckDetails"
                description: "What was compared and masked, and the diagnosis"
        array_size: {type: integer, description: Of an array; tasks that no node has reported are not listed}
        sample:
          type: object
          description: The bound that a sample of an array gives
          required: [tasks, confirmed, most_wrong, confidence_percent]
          properties:
            tasks: {type: integer}
            confirmed: {type: integer}
            most_wrong: {type: integer}
            confidence_percent: {type: integer}
    CheckTally:
      type: object
      required:
        [confirmed, partly, wrong, differs, varies, unchecked, obstacles, confirmed_core_us,
         replica_core_us]
      properties:
        node: {type: string}
        suspect: {type: boolean}
        program: {type: string}
        user: {type: string}
        confirmed: {type: integer}
        partly: {type: integer}
        wrong: {type: integer}
        differs: {type: integer}
        varies: {type: integer}
        unchecked: {type: integer}
        confirmed_core_us: {type: integer}
        replica_core_us: {type: integer}
        obstacles:
          type: array
          items:
            type: object
            required: [obstacle, count]
            properties: {obstacle: {type: string}, count: {type: integer}}
    CheckReport:
      type: object
      required: [share_ppm, total, nodes, programs]
      properties:
        unknown_partitions: {type: array, items: {type: string}, description: Sampled partitions that Slurm does not have}
        share_ppm: {type: integer}
        total: {$ref: "#/components/schemas/CheckTally"}
        nodes: {type: array, items: {$ref: "#/components/schemas/CheckTally"}}
        programs: {type: array, items: {$ref: "#/components/schemas/CheckTally"}}
    Disputes:
      type: object
      required: [disputes]
      properties:
        disputes: {type: array, items: {$ref: "#/components/schemas/Dispute"}}
    Checkpoint:
      type: object
      required: [size, checkpoint, key]
      properties:
        size: {type: integer}
        checkpoint: {type: string}
        key: {type: string}
    Proof:
      type: object
      required: [entry, line, receipt]
      properties:
        entry: {type: integer}
        line: {type: string}
        receipt: {type: string}
    Consistency:
      type: object
      required: [from, size, proof]
      properties:
        from: {type: integer}
        size: {type: integer}
        proof: {type: string}
    NewToken:
      type: object
      required: [scope]
      properties:
        scope: {type: string}
        user: {type: string}
        label: {type: string}
        expires_s: {type: integer}
    Token:
      type: object
      required: [id, user, scope, label, state, created_us]
      properties:
        id: {type: string}
        user: {type: string}
        scope: {type: string}
        label: {type: string}
        state: {type: string}
        created_us: {type: integer}
        expires_us: {type: integer}
        session: {type: boolean}
        token: {type: string}
        fingerprint: {type: string, description: Of nexad's self-signed certificate}
    Tokens:
      type: object
      required: [tokens]
      properties:
        tokens: {type: array, items: {$ref: "#/components/schemas/Token"}}
