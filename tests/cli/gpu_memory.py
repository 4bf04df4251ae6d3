#!/usr/bin/env python3
"""Jobs that ask for a minimum of GPU memory."""

import common
from daemon_lab import DaemonTest

CLUSTER = """\
name: test.example/main
nodes:
  - {name: "a-[1-2]", tier: consumer_gpu, owner: "a-[1-2]", memory: 1 GiB, stake: 10,
     gpus: {type: a100, count: 1}}
  - {name: "b-[1-2]", tier: consumer_gpu, owner: "b-[1-2]", memory: 1 GiB, stake: 10,
     gpus: {type: a100, count: 1, memory: 16 GiB}}
  - {name: "c-[1-2]", tier: consumer_gpu, owner: "c-[1-2]", memory: 1 GiB, stake: 10,
     gpus: {type: a100, count: 1, memory: 40 GiB}}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2}
welcome: 10000
"""


def job(resources):
    return f"name: gpu\ncommand: ['true']\noutputs: []\nresources: {{{resources}}}\n"


class GpuMemory(DaemonTest):
    cluster = CLUSTER

    def nodes_of(self, memory):
        number = self.submit(job(f"gpus: 1, gpu_memory: {memory}"))
        self.wait_for([number])  # it fails there, unless this machine has two cards
        return sorted({one["node"] for one in self.document("job", "show", number)["replicas"]})

    def test_replicas_run_only_where_the_gpus_are_large_enough(self):
        self.start_daemon()
        self.assertEqual(self.nodes_of("20 GiB"), ["c-1", "c-2"])
        self.assertEqual(self.nodes_of("40 GiB"), ["c-1", "c-2"])
        self.fails(3, "submit", self.write("large.yaml", job("gpus: 1, gpu_memory: 41 GiB")),
                   says=["large.yaml:4:", "the largest GPUs have 40 GiB"])
        self.fails(2, "submit", self.write("none.yaml", job("gpu_memory: 1 GiB")),
                   says="gpu_memory needs gpus")

    def test_existing_nodes_can_be_given_their_gpu_memory(self):
        self.start_daemon()
        self.stop_daemon()
        self.cluster_file.write_text(CLUSTER.replace("count: 1}", "count: 1, memory: 80 GiB}"))
        for _ in ("from the cluster file", "from the snapshot"):
            self.start_daemon()
            self.assertEqual(self.nodes_of("80 GiB"), ["a-1", "a-2"])
            self.stop_daemon()


if __name__ == "__main__":
    common.main()
