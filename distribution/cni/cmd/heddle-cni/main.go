// Command heddle-cni is Heddle's CNI plugin.
package main

import (
	"os"

	"heddle.io/cni/internal/plugin"
)

func main() {
	os.Exit(plugin.Run(os.Getenv, os.Stdin, os.Stdout))
}
