// Command probe is the server and the client of the test cluster's checks.
//
//	probe                         does nothing; it is the pause container
//	probe serve NAME [SOCKET]     serves TCP, UDP and SCTP on the ports 8080 to 8082, and takes orders on a Unix socket
//	probe obey SOCKET             only takes orders
//	probe tcp|udp ADDRESS:PORT    asks such a server for its name and the client's address
//	probe relay ADDRESS:PORT      passes orders from another machine to the sockets in this folder
//
// With LINGER in its environment, it ignores SIGTERM. With a key and certificate in WEBHOOK, a server is an admission webhook too.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

func main() {
	switch arguments := os.Args[1:]; {
	case len(arguments) == 0:
	case len(arguments) >= 2 && arguments[0] == "serve":
		for port := 8080; port <= 8082; port++ {
			serve(arguments[1], port)
		}
		if len(arguments) > 2 {
			go takeOrders(arguments[2])
		}
		if identity := os.Getenv("WEBHOOK"); identity != "" {
			go serveWebhook([]byte(identity))
		}
	case len(arguments) == 2 && arguments[0] == "obey":
		go takeOrders(arguments[1])
	case len(arguments) == 2 && arguments[0] == "relay":
		relay(arguments[1])
	case len(arguments) == 2:
		result := order{Protocol: arguments[0], Address: arguments[1], Timeout: 5}.carryOut(nil)
		if result.Error != "" {
			log.Fatal(result.Error)
		}
		fmt.Printf("%s answers the client %s\n", result.Server, result.Client)
		return
	default:
		log.Fatal("usage: probe serve NAME [SOCKET], or probe tcp|udp ADDRESS:PORT")
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	for <-signals; os.Getenv("LINGER") != ""; <-signals {
	}
}

// takeOrders reads a JSON list of orders from each connection, carries them out at the same time, and replies with the
// list of their results. Streams run until the peer has closed its half of the connection.
func takeOrders(socket string) {
	_ = os.Remove(socket)
	listener := must(net.Listen("unix", socket))
	for {
		go func(connection net.Conn) {
			defer connection.Close()
			var orders []order
			input := json.NewDecoder(connection)
			if err := input.Decode(&orders); err != nil {
				return
			}
			stop := make(chan struct{})
			go func() {
				_, _ = input.Token()
				close(stop)
			}()
			results := make([]result, len(orders))
			var running sync.WaitGroup
			for i := range orders {
				running.Add(1)
				go func(i int) {
					defer running.Done()
					results[i] = orders[i].carryOut(stop)
				}(i)
				time.Sleep(2 * time.Millisecond) // A burst would overflow the queues of the userspace datapath.
			}
			running.Wait()
			_ = json.NewEncoder(connection).Encode(results)
		}(must(listener.Accept()))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
