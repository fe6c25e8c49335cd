// Package plugin implements the Container Network Interface (CNI), versions 0.3.1 to 1.1.0, on the node's Open vSwitch.
//
// The CNI library of Debian 13 ends with version 1.0.0, so this package dispatches the commands and writes the results.
package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/containernetworking/cni/pkg/types"

	"heddle.io/cni/internal/ovsdb"
)

// Error codes that the CNI library of Debian 13 lacks. Those from 100 on are the plugin's own.
const (
	errInvalidNamespace = 8
	errNotAvailable     = 50
	errConflict         = 100
	errCheck            = 101
)

// Versions lists the supported versions of the specification. They can be compared as strings.
var Versions = []string{"0.3.1", "0.4.0", "1.0.0", "1.1.0"}

var commands = map[string]struct {
	since      string
	attachment bool // whether the command is about one interface of one container
	run        func(*request) (any, error)
}{
	"ADD":    {"0.3.1", true, add},
	"DEL":    {"0.3.1", true, del},
	"CHECK":  {"0.4.0", true, check},
	"GC":     {"1.1.0", false, collect},
	"STATUS": {"1.1.0", false, status},
}

// Run executes the command in CNI_COMMAND, writes its result or error, and returns the exit status.
func Run(getenv func(string) string, stdin io.Reader, stdout io.Writer) int {
	r := &request{getenv: getenv, Version: Versions[len(Versions)-1]}
	reply, err := dispatch(r, stdin)
	if err != nil {
		reply = struct {
			Version string `json:"cniVersion"`
			*types.Error
		}{r.Version, coded(err)}
	}
	if reply != nil && json.NewEncoder(stdout).Encode(reply) != nil || err != nil {
		return 1
	}
	return 0
}

func dispatch(r *request, stdin io.Reader) (any, error) {
	name := r.getenv("CNI_COMMAND")
	if name == "VERSION" {
		_ = json.NewDecoder(stdin).Decode(r) // Old runtimes send nothing.
		return map[string]any{"cniVersion": r.Version, "supportedVersions": Versions}, nil
	}
	command, known := commands[name]
	if !known {
		return nil, failure(types.ErrInvalidEnvironmentVariables, "unknown CNI_COMMAND %q", name)
	}
	if err := r.readConfiguration(stdin); err != nil {
		return nil, err
	}
	if !slices.Contains(Versions, r.Version) {
		return nil, failure(types.ErrIncompatibleCNIVersion, "cniVersion %q is not supported; use one of %s", r.Version, strings.Join(Versions, ", "))
	}
	if r.Version < command.since {
		return nil, failure(types.ErrIncompatibleCNIVersion, "%s needs cniVersion %s or later", name, command.since)
	}
	if command.attachment {
		if err := r.readAttachment(); err != nil {
			return nil, err
		}
	}
	return command.run(r)
}

// failure puts the remedy into the message too, because not all runtimes show an error's details.
func failure(code uint, format string, values ...any) error {
	return types.NewError(code, fmt.Sprintf(format, values...), "")
}

func coded(err error) *types.Error {
	var known *types.Error
	switch {
	case errors.As(err, &known):
		return known
	case errors.Is(err, ovsdb.ErrUnavailable):
		return types.NewError(types.ErrTryAgainLater, err.Error()+"; start Open vSwitch on this node", "")
	}
	return types.NewError(types.ErrInternal, err.Error(), "")
}
