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

type healthServer struct {
	http.Server
	check atomic.Pointer[healthCheck]
}

// healthServers holds a listener for each port.
type healthServers map[uint16]*healthServer

// serve opens and closes listeners. A port that is in use is only a warning, because kube-proxy may serve it.
func (all healthServers) serve(checks map[uint16]healthCheck) (warnings []string) {
	for port, server := range all {
		if _, wanted := checks[port]; !wanted {
			server.Close()
			delete(all, port)
		}
	}
	for port, check := range checks {
		check.ServiceProxyHealthy = true
		if server := all[port]; server != nil {
			server.check.Store(&check)
			continue
		}
		listener, err := net.Listen("tcp", fmt.Sprint(":", port))
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("cannot answer the health checks of %q: %v", check.Service.Namespace+"/"+check.Service.Name, err))
			continue
		}
		server := &healthServer{Server: http.Server{ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second, MaxHeaderBytes: 8192}}
		server.Handler = server
		server.check.Store(&check)
		all[port] = server
		go server.Serve(listener)
	}
	return warnings
}

func (s *healthServer) ServeHTTP(reply http.ResponseWriter, _ *http.Request) {
	check := s.check.Load()
	reply.Header().Set("Content-Type", "application/json")
	reply.Header().Set("X-Content-Type-Options", "nosniff")
	reply.Header().Set("X-Load-Balancing-Endpoint-Weight", strconv.Itoa(int(check.LocalEndpoints)))
	if check.LocalEndpoints == 0 {
		reply.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(reply).Encode(check)
}
