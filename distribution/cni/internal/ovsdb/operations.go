package ovsdb

// Operation is one step of a transaction.
type Operation map[string]any

// Condition is a column, a function and a value.
type Condition [3]any

// Columns holds values to write, in the notation of RFC 7047.
type Columns map[string]any

// All is the condition that every row meets.
var All = Condition{"_uuid", "!=", UUID("00000000-0000-0000-0000-000000000000")}

// Equal is the condition that a column has a value.
func Equal(column string, value any) Condition { return Condition{column, "==", value} }

// Marked is the condition that external_ids has all of these pairs.
func Marked(pairs map[string]string) Condition {
	return Condition{"external_ids", "includes", Map(pairs)}
}

// UUID refers to a row.
func UUID(uuid string) any { return []any{"uuid", uuid} }

// Inserted refers to the row that Insert creates with this name in the same transaction.
func Inserted(name string) any { return []any{"named-uuid", name} }

// Map encodes a map.
func Map(pairs map[string]string) any {
	encoded := [][2]string{}
	for key, value := range pairs {
		encoded = append(encoded, [2]string{key, value})
	}
	return []any{"map", encoded}
}

// Set encodes a set.
func Set(members ...any) any { return []any{"set", append([]any{}, members...)} }

// Select reads columns.
func Select(table string, where Condition, columns ...string) Operation {
	return Operation{"op": "select", "table": table, "where": []Condition{where}, "columns": columns}
}

// Insert creates a row.
func Insert(table, name string, row Columns) Operation {
	return Operation{"op": "insert", "table": table, "uuid-name": name, "row": row}
}

// Update replaces columns.
func Update(table string, where Condition, row Columns) Operation {
	return Operation{"op": "update", "table": table, "where": []Condition{where}, "row": row}
}

// Add adds members to a set, or pairs with new keys to a map.
func Add(table string, where Condition, column string, value any) Operation {
	return mutate(table, where, column, "insert", value)
}

// Remove removes members from a set, or keys from a map.
func Remove(table string, where Condition, column string, value any) Operation {
	return mutate(table, where, column, "delete", value)
}

func mutate(table string, where Condition, column, mutator string, value any) Operation {
	return Operation{"op": "mutate", "table": table, "where": []Condition{where}, "mutations": [][3]any{{column, mutator, value}}}
}
