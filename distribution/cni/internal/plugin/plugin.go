// Package plugin implements the Container Network Interface (CNI) on the node's Open vSwitch.
package plugin

import (
	"encoding/json"
	"io"
)

var versions = []string{"0.3.1", "0.4.0", "1.0.0", "1.1.0"}

// Run executes the command in CNI_COMMAND, writes its result or error, and returns the exit status.
func Run(getenv func(string) string, _ io.Reader, stdout io.Writer) int {
	reply, status := map[string]any{"cniVersion": versions[len(versions)-1], "supportedVersions": versions}, 0
	if getenv("CNI_COMMAND") != "VERSION" {
		reply, status = map[string]any{"code": 4, "msg": "unknown CNI_COMMAND"}, 1
	}
	if json.NewEncoder(stdout).Encode(reply) != nil {
		return 1
	}
	return status
}
