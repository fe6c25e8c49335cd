// Package ovsdb is a client of the local Open vSwitch database (RFC 7047) with conditional monitors (ovsdb-server(7)),
// which Debian's OVSDB library lacks.
package ovsdb

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"time"
)

// DefaultSocket is the place of the database's socket in all common distributions.
const DefaultSocket = "/run/openvswitch/db.sock"

const (
	database     = "Open_vSwitch"
	replyTimeout = 20 * time.Second
)

// ErrUnavailable marks errors of the connection. The client is useless after one.
var ErrUnavailable = errors.New("no connection to the database of Open vSwitch")

// Client is one connection, for use by one goroutine.
type Client struct {
	connection net.Conn
	messages   chan message
	closed     chan struct{}
	tables     map[string]map[string]Row
	changed    bool // whether an update has arrived since the last Await, perhaps during a transaction
}

type message struct {
	ID     any               `json:"id"`
	Method string            `json:"method"`
	Params []json.RawMessage `json:"params"`
	Result json.RawMessage   `json:"result"`
	Error  any               `json:"error"`
}

// Watch selects the rows of a table that meet any of the conditions, or all rows if there is none. It must not name a
// column that holds a set of several values, because changes of those cannot be applied without the schema.
type Watch struct {
	Columns []string    `json:"columns"`
	Where   []Condition `json:"where,omitempty"`
}

// Dial connects to a Unix socket.
func Dial(socket string) (*Client, error) {
	connection, err := net.DialTimeout("unix", socket, replyTimeout)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrUnavailable, err)
	}
	c := &Client{connection, make(chan message, 64), make(chan struct{}), map[string]map[string]Row{}, false}
	go c.read()
	return c, nil
}

// Close ends the connection.
func (c *Client) Close() {
	close(c.closed)
	c.connection.Close()
}

// Transact runs the operations as one transaction, and returns the rows that each has selected.
func (c *Client) Transact(operations ...Operation) ([][]Row, error) {
	params := []any{database}
	for _, operation := range operations {
		params = append(params, operation)
	}
	reply, err := c.call("transact", params...)
	if err != nil {
		return nil, err
	}
	var results []struct {
		Rows           []Row
		Error, Details string
	}
	if err := json.Unmarshal(reply, &results); err != nil {
		return nil, err
	}
	rows := make([][]Row, len(results))
	for i, result := range results {
		if result.Error != "" {
			return nil, fmt.Errorf("the database of Open vSwitch refused a transaction: %s: %s", result.Error, result.Details)
		}
		rows[i] = result.Rows
	}
	return rows, nil
}

// Monitor starts to keep a copy of some rows. A client has at most one monitor.
func (c *Client) Monitor(tables map[string]Watch) error {
	requests := map[string][]Watch{}
	for table, watch := range tables {
		requests[table] = []Watch{watch}
		c.tables[table] = map[string]Row{}
	}
	reply, err := c.call("monitor_cond", database, nil, requests)
	if err != nil {
		return err
	}
	return c.apply(reply)
}

// Rows returns the monitored rows of a table, in any order. Columns with default values are absent.
func (c *Client) Rows(table string) []Row {
	var rows []Row
	for _, row := range c.tables[table] {
		rows = append(rows, row)
	}
	return rows
}

// Await returns when monitored rows have changed, wake is ready, or the time has passed.
func (c *Client) Await(wake <-chan struct{}, timeout time.Duration) error {
	defer func() { c.changed = false }()
	if c.changed {
		return nil
	}
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		select {
		case m, open := <-c.messages:
			if err := c.handle(m, open); err != nil || len(c.messages) == 0 {
				return err
			}
		case <-wake:
			return nil
		case <-timer.C:
			return nil
		}
	}
}

func (c *Client) read() {
	defer close(c.messages)
	decoder := json.NewDecoder(c.connection)
	for {
		var m message
		if decoder.Decode(&m) != nil {
			return
		}
		select {
		case c.messages <- m:
		case <-c.closed:
			return
		}
	}
}

func (c *Client) send(m map[string]any) error {
	err := c.connection.SetWriteDeadline(time.Now().Add(replyTimeout))
	if err == nil {
		err = json.NewEncoder(c.connection).Encode(m)
	}
	if err != nil {
		return fmt.Errorf("%w: %v", ErrUnavailable, err)
	}
	return nil
}

func (c *Client) call(method string, params ...any) (json.RawMessage, error) {
	if err := c.send(map[string]any{"id": 0, "method": method, "params": params}); err != nil {
		return nil, err
	}
	timer := time.NewTimer(replyTimeout)
	defer timer.Stop()
	for {
		select {
		case m, open := <-c.messages:
			if !open || m.Method != "" {
				if err := c.handle(m, open); err != nil {
					return nil, err
				}
			} else if m.Error != nil {
				return nil, fmt.Errorf("the database of Open vSwitch refused %s: %v", method, m.Error)
			} else {
				return m.Result, nil
			}
		case <-timer.C:
			c.connection.Close() // A late reply would be taken for that of the next call.
			return nil, fmt.Errorf("%w: ovsdb-server did not reply within %v", ErrUnavailable, replyTimeout)
		}
	}
}

func (c *Client) handle(m message, open bool) error {
	switch {
	case !open:
		return fmt.Errorf("%w: ovsdb-server closed the connection", ErrUnavailable)
	case m.Method == "echo":
		return c.send(map[string]any{"id": m.ID, "result": m.Params, "error": nil})
	case m.Method == "update2" && len(m.Params) == 2:
		c.changed = true
		return c.apply(m.Params[1])
	}
	return nil
}

func (c *Client) apply(text json.RawMessage) error {
	var updates map[string]map[string]map[string]Row
	if err := json.Unmarshal(text, &updates); err != nil {
		return err
	}
	for table, rows := range updates {
		for uuid, update := range rows {
			for kind, row := range update {
				switch kind {
				case "initial", "insert":
					row["_uuid"] = uuid
					c.tables[table][uuid] = row
				case "modify":
					c.tables[table][uuid] = c.tables[table][uuid].modified(row)
				case "delete":
					delete(c.tables[table], uuid)
				}
			}
		}
	}
	return nil
}
