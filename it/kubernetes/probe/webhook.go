package main

import (
	"crypto/tls"
	"encoding/json"
	"log"
	"net/http"
)

// serveWebhook is a validating admission webhook on port 8443. It refuses the objects with the name "refused".
func serveWebhook(keyAndCertificate []byte) {
	settings := &tls.Config{Certificates: []tls.Certificate{must(tls.X509KeyPair(keyAndCertificate, keyAndCertificate))}}
	log.Fatal(http.Serve(must(tls.Listen("tcp", ":8443", settings)), http.HandlerFunc(func(reply http.ResponseWriter, call *http.Request) {
		var review struct{ Request struct{ UID, Name string } }
		_ = json.NewDecoder(call.Body).Decode(&review)
		reply.Header().Set("Content-Type", "application/json")
		reply.Header().Set("Connection", "close") // Each call must pass the current policies.
		_ = json.NewEncoder(reply).Encode(map[string]any{
			"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
			"response": map[string]any{"uid": review.Request.UID, "allowed": review.Request.Name != "refused"},
		})
	})))
}
