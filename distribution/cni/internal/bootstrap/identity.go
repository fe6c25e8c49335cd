package bootstrap

import (
	"fmt"
	"log"
	"time"

	"heddle.io/cni/internal/pki"
)

// certify keeps a key, a valid certificate for the name, and the authority's certificate in a folder. The function
// sign turns a request into a certificate. The key stays the same, so the files fit each other at any time.
func certify(folder, name string, authority []byte, now time.Time, sign func(request []byte) ([]byte, error)) (err error) {
	key := read(folder, keyFile)
	reason := pki.Check(read(folder, certificateFile), key, authority, name, now)
	if reason == nil {
		return update(folder, authorityFile, authority)
	}
	if !pki.IsKey(key) {
		if key, err = pki.NewKey(); err != nil {
			return err
		}
	}
	log.Printf("requesting a certificate for %s: %v", name, reason)
	request, err := pki.NewRequest(name, key)
	if err != nil {
		return err
	}
	certificate, err := sign(request)
	if err != nil {
		return err
	}
	if err := pki.Check(certificate, key, authority, name, now); err != nil {
		return fmt.Errorf("the new certificate is unusable (check the clocks of the nodes): %w", err)
	}
	if err := update(folder, authorityFile, authority); err != nil {
		return err
	}
	if err := replace(folder, certificateFile, certificate); err != nil {
		return err
	}
	log.Printf("stored the certificate for %s", name)
	// Some versions of Open vSwitch load a certificate only when the key's file has changed too.
	return replace(folder, keyFile, key)
}
