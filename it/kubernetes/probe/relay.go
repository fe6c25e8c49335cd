package main

import (
	"bufio"
	"io"
	"net"
	"path/filepath"
	"strings"
)

// relay passes each connection to the Unix socket in the working directory that its first line names.
func relay(address string) {
	for listener := must(net.Listen("tcp", address)); ; {
		go func(client net.Conn) {
			defer client.Close()
			input := bufio.NewReader(client)
			name, _ := input.ReadString('\n')
			server, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: filepath.Base(strings.TrimSpace(name))})
			if err != nil {
				return
			}
			defer server.Close()
			_, _ = client.Write([]byte("\n")) // confirms the connection
			go func() {
				_, _ = io.Copy(server, input)
				_ = server.CloseWrite()
			}()
			_, _ = io.Copy(client, server)
		}(must(listener.Accept()))
	}
}
