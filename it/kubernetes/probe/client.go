package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"time"
)

const streamInterval = 50 * time.Millisecond

// order describes one connection.
type order struct {
	Protocol string  // tcp, udp or sctp
	Address  string  // with the port
	Source   string  // the client's address; optional
	Port     uint16  // the client's port with SCTP; optional
	Resolver string  // the DNS server for a name in Address, with the port; optional
	Timeout  float64 // seconds
	// "connect" only connects, "upload" and "download" move Size bytes, "stream" sends numbered requests until it is
	// stopped, "insist" repeats its request until it is answered, as a client with the address SeenAs if that is set.
	// The default is one request.
	Action   string
	Size     int64
	SeenAs   string
	Interval float64 // seconds between the requests of a stream; optional
}

type result struct {
	Server   string  `json:"server"`
	Client   string  `json:"client"` // the address that the server saw
	Error    string  `json:"error"`  // "timeout", "refused" or a message
	Seconds  float64 `json:"seconds"`
	Sent     int     `json:"sent"`
	Answered int     `json:"answered"`
	Pause    float64 `json:"pause"` // the longest time between two answers of a stream, in seconds
}

func (o order) carryOut(stop <-chan struct{}) (r result) {
	start := time.Now()
	var network net.Error
	switch err := o.talk(&r, stop); {
	case errors.As(err, &network) && network.Timeout():
		r.Error = "timeout"
	case errors.Is(err, syscall.ECONNREFUSED):
		r.Error = "refused"
	case err != nil:
		r.Error = err.Error()
	}
	r.Seconds = time.Since(start).Seconds()
	return r
}

func (o order) talk(r *result, stop <-chan struct{}) error {
	timeout := time.Duration(o.Timeout * float64(time.Second))
	dialer := net.Dialer{Deadline: time.Now().Add(timeout)}
	if source := net.ParseIP(o.Source); source != nil && o.Protocol == "tcp" {
		dialer.LocalAddr = &net.TCPAddr{IP: source}
	} else if source != nil {
		dialer.LocalAddr = &net.UDPAddr{IP: source}
	}
	dialer.Resolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, protocol, usual string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, protocol, cmp.Or(o.Resolver, usual))
	}}
	connection, err := o.dial(dialer)
	if err != nil {
		return err
	}
	defer connection.Close()
	input := bufio.NewReader(connection)
	switch o.Action {
	case "connect":
		return nil
	case "insist":
		return insist(connection, input, r, o.SeenAs, dialer.Deadline)
	case "stream":
		return stream(connection, input, r, stop, cmp.Or(time.Duration(o.Interval*float64(time.Second)), streamInterval), timeout)
	}
	_ = connection.SetDeadline(dialer.Deadline)
	if _, err := fmt.Fprintln(connection, o.Action, o.Size); err != nil {
		return err
	}
	if o.Action == "upload" {
		_, err = connection.Write(make([]byte, o.Size))
	} else if o.Action == "download" {
		_, err = io.CopyN(io.Discard, input, o.Size)
	}
	if err != nil {
		return err
	}
	return readAnswer(input, r)
}

func (o order) dial(dialer net.Dialer) (net.Conn, error) {
	if o.Protocol == "sctp" {
		return dialSCTP(dialer, o.Address, o.Port)
	}
	return dialer.Dial(o.Protocol, o.Address)
}

// insist keeps its socket in spite of errors, as the clients of DNS, syslog and statsd do.
func insist(connection net.Conn, input *bufio.Reader, r *result, seenAs string, deadline time.Time) error {
	for ; ; time.Sleep(streamInterval) {
		_ = connection.SetDeadline(time.Now().Add(4 * streamInterval))
		fmt.Fprintln(connection, r.Sent)
		r.Sent++
		if err := readAnswer(input, r); err == nil && (seenAs == "" || seenAs == r.Client) || time.Now().After(deadline) {
			return err
		}
	}
}

// stream counts requests and answers. After the stop, it waits for the outstanding answers.
func stream(connection net.Conn, input *bufio.Reader, r *result, stop <-chan struct{}, interval, patience time.Duration) error {
	answers := make(chan result)
	go func() {
		defer close(answers)
		for answer := (result{}); readAnswer(input, &answer) == nil; {
			answers <- answer
		}
	}()
	ticker, last := time.NewTicker(interval), time.Now()
	defer ticker.Stop()
	for ticks := ticker.C; ticks != nil || r.Answered < r.Sent; {
		select {
		case <-ticks:
			if _, err := fmt.Fprintln(connection, r.Sent); err != nil {
				return err
			}
			r.Sent++
		case answer, open := <-answers:
			if !open {
				return errors.New("answers are missing")
			}
			r.Server, r.Client, r.Answered = answer.Server, answer.Client, r.Answered+1
			r.Pause, last = max(r.Pause, time.Since(last).Seconds()), time.Now()
		case <-stop:
			ticks, stop = nil, nil
			_ = connection.SetDeadline(time.Now().Add(patience))
		}
	}
	return nil
}

func readAnswer(input *bufio.Reader, r *result) error {
	line, err := input.ReadString('\n')
	if err != nil {
		return err
	}
	words := strings.Fields(line)
	if len(words) < 3 {
		return fmt.Errorf("strange answer %q", line)
	}
	r.Server, r.Client = words[0], words[1]
	return nil
}
