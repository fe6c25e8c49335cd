// Package kube is a small client of the Kubernetes API, with the credentials of a pod's service account.
package kube

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// ServiceAccount is the folder in which a pod finds its credentials.
const ServiceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

const (
	requestTimeout = 15 * time.Second
	watchDuration  = 2 * time.Minute
)

// Client calls one API server.
type Client struct {
	Server    string // its URL
	Namespace string // of this pod
	tokenFile string
	http      *http.Client
}

// Refusal is a reply of the API server that is not a success.
type Refusal struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (r *Refusal) Error() string { return fmt.Sprintf("%s (%d)", r.Message, r.Code) }

// Refused reports whether the error is a Refusal with this HTTP status.
func Refused(err error, code int) bool {
	var refusal *Refusal
	return errors.As(err, &refusal) && refusal.Code == code
}

// New returns a client with the files ca.crt, namespace and token of a folder.
func New(server, credentials string) (*Client, error) {
	authorities, err := os.ReadFile(filepath.Join(credentials, "ca.crt"))
	if err != nil {
		return nil, err
	}
	namespace, err := os.ReadFile(filepath.Join(credentials, "namespace"))
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authorities) {
		return nil, fmt.Errorf("%s/ca.crt contains no certificate", credentials)
	}
	return &Client{
		Server:    strings.TrimSuffix(server, "/"),
		Namespace: strings.TrimSpace(string(namespace)),
		tokenFile: filepath.Join(credentials, "token"),
		http:      &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}},
	}, nil
}

// Path returns the path of a collection or object of the core group in this pod's namespace.
func (c *Client) Path(resource string) string {
	return "/api/v1/namespaces/" + c.Namespace + "/" + resource
}

// Get reads an object or a list.
func (c *Client) Get(ctx context.Context, path string, result any) error {
	return c.call(ctx, http.MethodGet, path, nil, result)
}

// Create adds an object to a collection.
func (c *Client) Create(ctx context.Context, path string, object, result any) error {
	return c.call(ctx, http.MethodPost, path, object, result)
}

// Patch sets top-level fields of an object, as a JSON merge patch (RFC 7386). It is refused with the status 409 if the
// object has changed since it had this metadata.
func (c *Client) Patch(ctx context.Context, path string, read Metadata, fields map[string]any, result any) error {
	patch := map[string]any{"metadata": map[string]string{"resourceVersion": read.ResourceVersion}}
	for name, value := range fields {
		patch[name] = value
	}
	return c.call(ctx, http.MethodPatch, path, patch, result)
}

// Watch passes the objects of a collection that match a field selector to a function: first all that exist, then each
// change. It returns the function's first error, or nil when the server ends the watch after some minutes.
func Watch[T any](ctx context.Context, c *Client, path, selector string, each func(T) error) error {
	ctx, cancel := context.WithTimeout(ctx, watchDuration+requestTimeout)
	defer cancel()
	query := url.Values{
		"watch":          {"1"},
		"fieldSelector":  {selector},
		"timeoutSeconds": {strconv.Itoa(int(watchDuration.Seconds()))},
		// Starts with the server's cache as it is. Waiting for the newest state times out with older versions of etcd.
		"resourceVersion": {"0"},
	}
	body, err := c.open(ctx, http.MethodGet, path+"?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	for events := json.NewDecoder(body); ; {
		var event struct {
			Type   string
			Object json.RawMessage
		}
		if err := events.Decode(&event); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("watch of %s: %w", path, err)
		}
		switch event.Type {
		case "ERROR":
			return fmt.Errorf("watch of %s: %s", path, event.Object)
		case "ADDED", "MODIFIED":
			var object T
			if err := json.Unmarshal(event.Object, &object); err != nil {
				return err
			}
			if err := each(object); err != nil {
				return err
			}
		}
	}
}

func (c *Client) call(ctx context.Context, method, path string, object, result any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	body, err := c.open(ctx, method, path, object)
	if err != nil {
		return err
	}
	defer body.Close()
	return json.NewDecoder(body).Decode(result)
}

func (c *Client) open(ctx context.Context, method, path string, object any) (io.ReadCloser, error) {
	var content bytes.Buffer
	if object != nil {
		if err := json.NewEncoder(&content).Encode(object); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.Server+path, &content)
	if err != nil {
		return nil, err
	}
	token, err := os.ReadFile(c.tokenFile) // The kubelet replaces it regularly.
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	reply, err := c.http.Do(request)
	if err != nil {
		return nil, err
	}
	if reply.StatusCode/100 == 2 {
		return reply.Body, nil
	}
	defer reply.Body.Close()
	refusal := &Refusal{Code: reply.StatusCode, Message: reply.Status}
	_ = json.NewDecoder(reply.Body).Decode(refusal) // A proxy's reply is no Status.
	return nil, fmt.Errorf("%s %s: %w", method, path, refusal)
}
