// Command heddle-cni connects the nodes and pods of Kubernetes to Heddle. See docs/kubernetes-nodes.md.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"heddle.io/cni/internal/node"
	"heddle.io/cni/internal/plugin"
)

const usage = `heddle-cni is Heddle's CNI plugin; the container runtime calls it without arguments. Other commands:
  heddle-cni node FLAGS     sets up this node and keeps it so; --help lists the flags
  heddle-cni pause FLAGS    tells other nodes that Open vSwitch is about to restart
  heddle-cni ready FLAGS    succeeds if the node is set up`

func main() {
	if len(os.Args) == 1 && os.Getenv("CNI_COMMAND") != "" {
		os.Exit(plugin.Run(os.Getenv, os.Stdin, os.Stdout))
	}
	commands := map[string]func([]string) error{"node": node.Run, "ready": node.Ready, "pause": node.Pause}
	if len(os.Args) == 1 || commands[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	if err := commands[os.Args[1]](os.Args[2:]); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "heddle-cni:", err)
		os.Exit(1)
	}
}
