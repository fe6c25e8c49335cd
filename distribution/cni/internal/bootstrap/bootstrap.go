// Package bootstrap connects Heddle's controllers and nodes through the Kubernetes API.
//
// Controllers publish their addresses and the authority's certificate in a ConfigMap, and keep the authority's key in a
// Secret. A node gets its certificate by a CertificateSigningRequest. All results are files in a folder on the node, so
// that Heddle restarts without the API server.
package bootstrap

import (
	"bytes"
	"context"
	"errors"
	"log"
	"math/rand"
	"os"
	"path/filepath"
	"time"
)

// Names that the Helm chart uses too.
const (
	configMapName   = "heddle-controllers"
	secretName      = "heddle-authority"
	signerName      = "k8s.heddle.io/node"
	nodeAccount     = "heddle-node"
	controllerLabel = "app.kubernetes.io/component=controller"
)

// Keys of the ConfigMap, and files in the folder.
const (
	membersFile     = "members"     // a line "NODE ADDRESS" for each controller
	controllersFile = "controllers" // a line with the OVSDB target of each controller
	authorityFile   = "authority.pem"
	keyFile         = "key.pem"
	certificateFile = "certificate.pem"
	accessFile      = "roles"    // the controller's access.file
	serverFile      = "server"   // the API server's URL
	settingsFile    = "settings" // a line "VARIABLE=VALUE" for each setting; empty if the node has no controller
)

const longestPause = 10 * time.Second

// repeat runs a step until the context ends. After a failure, it pauses for a growing and partly random time, so that
// the nodes of a large cluster do not return to the API server together.
func repeat(ctx context.Context, interval time.Duration, step func(context.Context) error) {
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	logged, backoff := "", time.Duration(0)
	for {
		err, pause := step(ctx), interval
		if err == nil {
			logged, backoff = "", 0
		} else if ctx.Err() == nil {
			if err.Error() != logged {
				logged = err.Error()
				log.Print(logged, "; trying again")
			}
			if backoff += time.Second / 2; backoff > longestPause {
				backoff = longestPause
			}
			pause = backoff/2 + time.Duration(random.Int63n(int64(backoff/2)))
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// read returns the content of a file, or nothing if it cannot be read.
func read(folder, name string) []byte {
	content, _ := os.ReadFile(filepath.Join(folder, name))
	return content
}

// update replaces a file unless it has this content.
func update(folder, name string, content []byte) error {
	if old, err := os.ReadFile(filepath.Join(folder, name)); err == nil && bytes.Equal(old, content) {
		return nil
	}
	return replace(folder, name, content)
}

// replace writes a file atomically and durably.
func replace(folder, name string, content []byte) error {
	file, err := os.CreateTemp(folder, "."+name)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	mode := os.FileMode(0o644)
	if name == keyFile {
		mode = 0o600
	}
	if err := file.Chmod(mode); err != nil {
		return err
	}
	if _, err := file.Write(content); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	return os.Rename(file.Name(), filepath.Join(folder, name))
}

var errFinished = errors.New("finished") // ends a watch
