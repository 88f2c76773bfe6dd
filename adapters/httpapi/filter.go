package httpapi

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
)

// oppositeFilters gives the filter to suggest instead of a false one.
var oppositeFilters = map[string]string{"open": "ended", "ended": "open"}

// booleanFilters returns the names of the boolean parameters with which op filters a list of cases. A false field of a
// view.Query does not filter, so these parameters accept only true.
func booleanFilters(op *huma.Operation) (names []string) {
	if !slices.Contains([]string{"case-list", "mine", "find"}, op.OperationID) {
		return nil
	}
	for field := range reflect.TypeFor[wire.ListParams]().Fields() {
		if field.Type.Kind() == reflect.Bool {
			names = append(names, field.Tag.Get("query"))
		}
	}
	return names
}

// describeFilters states in the OpenAPI description of op that its boolean filters accept only true.
func describeFilters(op *huma.Operation) {
	filters := booleanFilters(op)
	for _, param := range op.Parameters {
		if slices.Contains(filters, param.Name) {
			param.Description += ". Accepts only true; false is refused with status 422"
			param.Schema.Enum = []any{true}
		}
	}
}

// checkFilters refuses, with advice, a boolean filter that is not true.
func (c *call) checkFilters() error {
	filters := booleanFilters(c.operation)
	if filters == nil {
		return nil
	}

	query := c.r.URL.Query()
	for _, name := range filters {
		isTrue, _ := strconv.ParseBool(query.Get(name)) // an empty or malformed value is refused too
		if isTrue || !query.Has(name) {
			continue
		}
		if opposite, ok := oppositeFilters[name]; ok {
			return c.invalid("query."+name, "the filter %s can only be true; for the opposite, use %s",
				name, opposite+"=true")
		}
		return c.invalid("query."+name,
			"the filter %s can only be true, and has no opposite; leave it out to list both kinds of case, then skip those that the filter lists", name)
	}
	return nil
}
