package ovsdb

import (
	"encoding/json"
	"fmt"
)

// Row holds the columns of a row that was read. The getters return zero values for empty and absent columns.
type Row map[string]any

// UUID returns the row's identity.
func (r Row) UUID() string { return r.String("_uuid") }

// String returns a string or a UUID.
func (r Row) String(column string) string {
	value, _ := r[column].(string)
	return value
}

// Int returns an integer.
func (r Row) Int(column string) int {
	value, _ := r[column].(float64)
	return int(value)
}

// Bool returns a boolean.
func (r Row) Bool(column string) bool { return r[column] == true }

// Map returns a map of strings, which the caller must not change.
func (r Row) Map(column string) map[string]string {
	value, _ := r[column].(map[string]string)
	return value
}

// Strings returns a set of strings or UUIDs.
func (r Row) Strings(column string) []string {
	if one, ok := r[column].(string); ok {
		return []string{one}
	}
	value, _ := r[column].([]string)
	return value
}

// UnmarshalJSON decodes the notation of RFC 7047, section 5.1.
func (r *Row) UnmarshalJSON(text []byte) error {
	var columns map[string]any
	if err := json.Unmarshal(text, &columns); err != nil {
		return err
	}
	for name, value := range columns {
		columns[name] = decode(value)
	}
	*r = columns
	return nil
}

func decode(value any) any {
	tagged, ok := value.([]any)
	if !ok || len(tagged) != 2 {
		return value
	}
	elements, _ := tagged[1].([]any)
	switch tagged[0] {
	case "map":
		pairs := make(map[string]string, len(elements))
		for _, element := range elements {
			if pair, ok := element.([]any); ok && len(pair) == 2 {
				pairs[fmt.Sprint(pair[0])] = fmt.Sprint(decode(pair[1]))
			}
		}
		return pairs
	case "set":
		if len(elements) == 1 {
			return decode(elements[0])
		}
		var members []string
		for _, element := range elements {
			members = append(members, fmt.Sprint(decode(element)))
		}
		return members
	}
	return tagged[1]
}

// modified returns a copy with the difference of an update2 notification. There, a pair that a map already has is
// removed, and any other pair is stored.
func (r Row) modified(difference Row) Row {
	result := Row{}
	for column, value := range r {
		result[column] = value
	}
	for column, value := range difference {
		if changes, isMap := value.(map[string]string); isMap {
			pairs := map[string]string{}
			for key, old := range r.Map(column) {
				pairs[key] = old
			}
			for key, changed := range changes {
				if old, present := pairs[key]; present && old == changed {
					delete(pairs, key)
				} else {
					pairs[key] = changed
				}
			}
			value = pairs
		}
		result[column] = value
	}
	return result
}
