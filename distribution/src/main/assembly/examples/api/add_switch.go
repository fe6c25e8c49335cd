// go run add_switch.go URL FOLDER: adds a switch, and lists all switches. FOLDER has the client's certificate.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

type object = map[string]any

type page struct {
	Rows []struct{ Row struct{ Name string } }
	Next string `json:"next_page_token"`
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func call[T any](client *http.Client, url string, request object) (reply T) {
	response := must(client.Post(url, "application/json", bytes.NewReader(must(json.Marshal(request)))))
	defer response.Body.Close()
	body := must(io.ReadAll(response.Body))
	if response.StatusCode != http.StatusOK || json.Unmarshal(body, &reply) != nil {
		log.Fatalf("%s: %s", response.Status, body)
	}
	return reply
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("expects URL and FOLDER")
	}
	api, folder := os.Args[1]+"/v1/Northbound/", os.Args[2]
	own := must(tls.LoadX509KeyPair(folder+"/certificate.pem", folder+"/key.pem"))
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{own}}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(folder + "/ca.pem")))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: time.Minute}

	row := object{"@type": "type.googleapis.com/heddle.v1.LogicalSwitch", "name": "from-go"}
	call[object](client, api+"Commit", object{"operations": []object{{"put": object{"row": row}}}})

	for token := ""; ; {
		found := call[page](client, api+"List", object{"kind": "LogicalSwitch", "page_token": token})
		for _, one := range found.Rows {
			fmt.Println(one.Row.Name)
		}
		if token = found.Next; token == "" {
			return
		}
	}
}
