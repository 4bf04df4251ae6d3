// Parses a Containerfile with the parser of podman and buildah. Prints one instruction per line,
// with the first of its arguments, and fails on an instruction that they do not know.
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/openshift/imagebuilder/dockerfile/command"
	"github.com/openshift/imagebuilder/dockerfile/parser"
)

func main() {
	parsed, err := parser.Parse(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	for _, step := range parsed.AST.Children {
		if _, known := command.Commands[step.Value]; !known || step.Next == nil {
			log.Fatalf("line %d: invalid instruction %q", step.StartLine, step.Original)
		}
		fmt.Println(step.Value, step.Next.Value)
	}
}
