package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
)

// serve answers each line or datagram "N" with "NAME CLIENT N". Over TCP, "upload N" is followed by N bytes, and the
// answer to "download N" is preceded by N bytes.
func serve(name string, port int) {
	answer := func(client net.Addr, request string) []byte {
		host, _, _ := net.SplitHostPort(client.String())
		return []byte(name + " " + host + " " + request + "\n")
	}
	accept := func(listener net.Listener) {
		for {
			go func(connection net.Conn) {
				defer connection.Close()
				for input := bufio.NewReader(connection); ; {
					line, err := input.ReadString('\n')
					if err != nil {
						return
					}
					var size int64
					if _, err := fmt.Sscanf(line, "upload %d", &size); err == nil {
						_, _ = io.CopyN(io.Discard, input, size)
					} else if _, err := fmt.Sscanf(line, "download %d", &size); err == nil {
						_, _ = connection.Write(make([]byte, size))
					}
					_, _ = connection.Write(answer(connection.RemoteAddr(), strings.TrimSpace(line)))
				}
			}(must(listener.Accept()))
		}
	}
	go accept(must(net.Listen("tcp", ":"+strconv.Itoa(port))))
	// A socket for each address, so that answers come from the address that was asked.
	for _, address := range must(net.InterfaceAddrs()) {
		if ip := address.(*net.IPNet).IP; ip.IsGlobalUnicast() {
			socket := must(net.ListenUDP("udp", &net.UDPAddr{IP: ip, Port: port}))
			if listener, err := listenSCTP(socket.LocalAddr().(*net.UDPAddr).AddrPort()); err == nil { // A kernel may lack SCTP.
				go accept(listener)
			}
			go func() {
				for buffer := make([]byte, 2000); ; {
					if size, client, err := socket.ReadFrom(buffer); err == nil {
						_, _ = socket.WriteTo(answer(client, strings.TrimSpace(string(buffer[:size]))), client)
					}
				}
			}()
		}
	}
}
