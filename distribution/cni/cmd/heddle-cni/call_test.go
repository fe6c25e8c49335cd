package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
)

const dualStackNote = `{"mac":"0a:58:0a:f4:01:05","addresses":["10.244.1.5/24","fd00:1::5/64"],"gateways":["10.244.1.1","fd00:1::1"],"later":1}`

// sandbox is a pod's container, as the runtime describes it to the plugin.
type sandbox struct {
	*machine
	host        *host
	environment map[string]string
}

func (h *host) newSandbox(container, pod, uid string) *sandbox {
	m := newMachine(h.t)
	return &sandbox{m, h, map[string]string{
		"CNI_CONTAINERID": container, "CNI_IFNAME": "eth0", "CNI_NETNS": m.path(),
		"CNI_ARGS": "IgnoreUnknown=1;K8S_POD_NAMESPACE=shop;K8S_POD_NAME=" + pod + ";K8S_POD_UID=" + uid,
	}}
}

// call is a running plugin.
type call struct {
	*sandbox
	output bytes.Buffer
	ended  chan error
}

// begin starts a command. The fields are added to the network configuration, and each begins with a comma.
func (s *sandbox) begin(command, version, fields string) *call {
	c := &call{sandbox: s, ended: make(chan error, 1)}
	process := exec.Command(s.host.program)
	process.Env = []string{"CNI_COMMAND=" + command}
	for key, value := range s.environment {
		process.Env = append(process.Env, key+"="+value)
	}
	process.Stdin = strings.NewReader(fmt.Sprintf(`{"cniVersion":%q,"name":"heddle","type":"heddle-cni","ovsdb":%q%s}`, version, s.host.socket, fields))
	process.Stdout, process.Stderr = &c.output, &c.output
	s.host.start(process)
	go func() { c.ended <- process.Wait() }()
	return c
}

// port waits for the sandbox's row, and returns its name.
func (s *sandbox) port() (name string) {
	s.t.Helper()
	await(s.t, "hdl-", func() string {
		name = s.host.vsctl("--bare", "--columns=name", "find", "Interface", `external_ids:"heddle-cni:container"=`+s.environment["CNI_CONTAINERID"])
		return name
	})
	return name
}

// answer does the controller's part.
func (c *call) answer(note string) *call {
	c.host.mark(c.port(), "heddle-host:pod", note, "ovn-installed", "true")
	return c
}

func (c *call) succeeds() string {
	c.t.Helper()
	if err := <-c.ended; err != nil {
		c.t.Fatalf("%v: %s", err, &c.output)
	}
	return strings.TrimSpace(c.output.String())
}

func (c *call) fails(code int, parts ...string) {
	c.t.Helper()
	var reply struct {
		CNIVersion, Msg string
		Code            int
	}
	if <-c.ended == nil {
		c.t.Fatalf("expected error %d, but have: %s", code, &c.output)
	}
	must(c.t, json.Unmarshal(c.output.Bytes(), &reply))
	equal(c.t, "the code of "+c.output.String(), reply.Code, code)
	has(c.t, reply.CNIVersion, ".")
	has(c.t, reply.Msg, parts...)
}

func (s *sandbox) add() *sandbox {
	s.begin("ADD", "1.0.0", "").answer(dualStackNote).succeeds()
	return s
}
