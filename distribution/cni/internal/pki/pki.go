// Package pki creates keys and certificates. All byte slices are PEM.
package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"slices"
	"time"
)

const (
	authorityLifetime = 20 * 365 * 24 * time.Hour
	clockSkew         = 5 * time.Minute // certificates are valid this long before they are made
	loopback          = "127.0.0.1"     // where heddlectl reaches the controller of its pod
)

// Role determines for which end of a connection a certificate is valid.
type Role []x509.ExtKeyUsage

var (
	// Node is a client only, so that a node cannot act as the controller of another node.
	Node = Role{x509.ExtKeyUsageClientAuth}
	// Controller also connects to other controllers.
	Controller = Role{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth}
)

// Authority signs certificates.
type Authority struct {
	Certificate []byte
	Key         []byte
}

// Request is a certificate request whose signature has been checked.
type Request struct {
	Name string // the common name; a certificate gets nothing else from its request
	key  crypto.PublicKey
}

// NewKey returns a private key.
func NewKey() ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return encode("PRIVATE KEY", der), err
}

// IsKey reports whether the text contains a private key as NewKey makes it.
func IsKey(key []byte) bool {
	_, err := signer(key)
	return err == nil
}

// NewAuthority returns an authority with a new key.
func NewAuthority(now time.Time) (Authority, error) {
	key, err := NewKey()
	if err != nil {
		return Authority{}, err
	}
	private, err := signer(key)
	if err != nil {
		return Authority{}, err
	}
	// Open vSwitch keeps former authorities until it restarts, and finds them by name.
	own := template("Heddle "+now.UTC().Format(time.RFC3339), now, authorityLifetime)
	own.IsCA, own.MaxPathLenZero, own.KeyUsage = true, true, x509.KeyUsageCertSign
	certificate, err := sign(own, own, private.Public(), private)
	return Authority{certificate, key}, err
}

// NewRequest returns a request for a certificate with this name.
func NewRequest(name string, key []byte) ([]byte, error) {
	private, err := signer(key)
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: name}}, private)
	return encode("CERTIFICATE REQUEST", der), err
}

// ParseRequest reads a request and checks its signature.
func ParseRequest(text []byte) (Request, error) {
	request, err := x509.ParseCertificateRequest(decode(text))
	if err != nil {
		return Request{}, err
	}
	return Request{request.Subject.CommonName, request.PublicKey}, request.CheckSignature()
}

// Sign returns a certificate for the name and key of the request.
func (a Authority) Sign(request Request, role Role, now time.Time, lifetime time.Duration) ([]byte, error) {
	pair, err := tls.X509KeyPair(a.Certificate, a.Key)
	if err != nil {
		return nil, err
	}
	issuer, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return nil, err
	}
	wanted := template(request.Name, now, lifetime)
	wanted.KeyUsage, wanted.ExtKeyUsage = x509.KeyUsageDigitalSignature, role
	if serves(wanted) {
		wanted.IPAddresses = []net.IP{net.ParseIP(loopback)}
	}
	return sign(wanted, issuer, request.key, pair.PrivateKey)
}

// Check returns the reason why a certificate must be replaced, or nil. It is due after two thirds of its lifetime.
func Check(certificate, key, authority []byte, name string, now time.Time) error {
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return errors.New("there is no certificate for the key")
	}
	own, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return err
	}
	if own.Subject.CommonName != name {
		return errors.New("the certificate has the name " + own.Subject.CommonName)
	}
	if serves(own) && own.VerifyHostname(loopback) != nil {
		return errors.New("the certificate lacks the address " + loopback)
	}
	if now.After(own.NotAfter.Add(-(own.NotAfter.Sub(own.NotBefore) - clockSkew) / 3)) {
		return errors.New("the certificate expires at " + own.NotAfter.Format(time.RFC3339))
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	_, err = own.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now, KeyUsages: Node})
	return err
}

func serves(certificate *x509.Certificate) bool {
	return slices.Contains(certificate.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
}

func template(name string, now time.Time, lifetime time.Duration) *x509.Certificate {
	return &x509.Certificate{
		Subject:               pkix.Name{CommonName: name},
		NotBefore:             now.Add(-clockSkew),
		NotAfter:              now.Add(lifetime),
		BasicConstraintsValid: true,
	}
}

func sign(wanted, issuer *x509.Certificate, key crypto.PublicKey, issuerKey crypto.PrivateKey) (_ []byte, err error) {
	if wanted.SerialNumber, err = rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127)); err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificate(rand.Reader, wanted, issuer, key, issuerKey)
	return encode("CERTIFICATE", der), err
}

func signer(key []byte) (crypto.Signer, error) {
	parsed, err := x509.ParsePKCS8PrivateKey(decode(key))
	if err != nil {
		return nil, err
	}
	if private, ok := parsed.(crypto.Signer); ok {
		return private, nil
	}
	return nil, errors.New("the key cannot sign")
}

func encode(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

func decode(text []byte) []byte {
	if block, _ := pem.Decode(text); block != nil {
		return block.Bytes
	}
	return nil
}
