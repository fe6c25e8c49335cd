package node

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"
)

// healthCheck is kube-proxy's reply on a service's healthCheckNodePort. External load balancers choose nodes by it.
type healthCheck struct {
	Service struct {
		Namespace string `json:"namespace"`
		Name      string `json:"name"`
	} `json:"service"`
	LocalEndpoints      uint `json:"localEndpoints"`
	ServiceProxyHealthy bool `json:"serviceProxyHealthy"`
}

func (check healthCheck) String() string {
	return strconv.Quote(check.Service.Namespace + "/" + check.Service.Name)
}

func (check healthCheck) ServeHTTP(reply http.ResponseWriter, _ *http.Request) {
	reply.Header().Set("X-Load-Balancing-Endpoint-Weight", strconv.Itoa(int(check.LocalEndpoints)))
	answer(reply, check.LocalEndpoints != 0, check)
}

// nodeHealth is kube-proxy's reply on its own health port. Load balancers ask there for services with the policy Cluster.
type nodeHealth struct {
	Healthy  bool `json:"healthy"`
	Eligible bool `json:"nodeEligible"`
}

func (nodeHealth) String() string { return "the node" }

func (health nodeHealth) ServeHTTP(reply http.ResponseWriter, request *http.Request) {
	switch request.URL.Path {
	case "/healthz":
		answer(reply, health.Healthy && health.Eligible, health)
	case "/livez":
		answer(reply, health.Healthy, health)
	default:
		http.NotFound(reply, request)
	}
}

func answer(reply http.ResponseWriter, good bool, body any) {
	reply.Header().Set("Content-Type", "application/json")
	reply.Header().Set("X-Content-Type-Options", "nosniff")
	if !good {
		reply.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(reply).Encode(body)
}

// healthReplies returns the reply for each port. The node is healthy if it has applied the notes.
func healthReplies(n notes, nodePort uint16, healthy bool) map[uint16]http.Handler {
	replies := map[uint16]http.Handler{}
	for port, check := range n.checks {
		check.ServiceProxyHealthy = healthy
		replies[port] = check
	}
	if nodePort != 0 {
		replies[nodePort] = nodeHealth{Healthy: healthy, Eligible: !n.leaving}
	}
	return replies
}

type healthServer struct {
	http.Server
	current atomic.Pointer[http.Handler]
}

func (s *healthServer) ServeHTTP(reply http.ResponseWriter, request *http.Request) {
	(*s.current.Load()).ServeHTTP(reply, request)
}

// healthServers holds a listener for each port.
type healthServers map[uint16]*healthServer

// serve opens and closes listeners. A port that is in use is only a warning, because kube-proxy may serve it.
func (all healthServers) serve(checks map[uint16]http.Handler) (warnings []string) {
	for port, server := range all {
		if _, wanted := checks[port]; !wanted {
			server.Close()
			delete(all, port)
		}
	}
	for port, check := range checks {
		if server := all[port]; server != nil {
			server.current.Store(&check)
			continue
		}
		listener, err := net.Listen("tcp", fmt.Sprint(":", port))
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("cannot answer the health checks of %v: %v", check, err))
			continue
		}
		server := &healthServer{Server: http.Server{ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second, MaxHeaderBytes: 8192}}
		server.Handler = server
		server.current.Store(&check)
		all[port] = server
		go server.Serve(listener)
	}
	return warnings
}
