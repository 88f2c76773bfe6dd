package eventlog_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/eventlog"
)

const xes = `<?xml version="1.0"?>
<log xes.version="1849.2016" xes.features="x" xmlns="http://www.xes-standard.org/">
<extension name="Concept" prefix="concept" uri="http://www.xes-standard.org/concept.xesext"/>
<global scope="trace"><string key="concept:name" value="?"/></global>
<global scope="event"><string key="concept:name" value="?"/></global>
<classifier name="Activity" keys="concept:name"/>
<string key="a" value="b"/>
<trace><string key="concept:name" value="1"/><id key="i" value="f81d4fae-7dec-11d0-a765-00a0c91e6bf6"/>
<event><string key="concept:name" value="x"/><date key="d" value="2020-01-01T00:00:00Z"/><int key="n" value="1"/></event>
<event><string key="concept:name" value="y"/><list key="l"><values><boolean key="b" value="true"/></values></list></event></trace>
</log>`

const ocel = `{"eventTypes": [{"name": "x", "attributes": [{"name": "n", "type": "integer"}]}], "objectTypes": [{"name": "c", "attributes": [{"name": "d", "type": "time"}]}],
"events": [{"id": "1", "type": "x", "time": "2020-01-01T00:00:00Z", "attributes": [{"name": "n", "value": "1"}], "relationships": [{"objectId": "k", "qualifier": ""}]}],
"objects": [{"id": "k", "type": "c", "attributes": [{"name": "d", "value": "2020-01-01T00:00:00Z", "time": "1970-01-01T00:00:00Z"}], "relationships": []}]}`

// Each test case injects one error into a valid log.
func TestValidationDetectsInjectedLogErrors(t *testing.T) {
	for _, c := range []struct {
		judge func([]byte) error
		doc   string
		plant [][2]string
	}{
		{eventlog.ValidateXES, xes, [][2]string{
			{`</trace>`, ``},
			{`xes.version="1849.2016"`, ``},
			{`http://www.xes-standard.org/"`, `http://elsewhere"`},
			{`prefix="concept"`, `prefix="cost"`},
			{`uri="http`, `uri="x`},
			{`<string key="a" value="b"/>`, `<extension/>`},
			{`<string key="a" value="b"/>`, `<odd/>`},
			{`<string key="concept:name" value="1"/>`, ``},
			{`<string key="concept:name" value="x"/>`, ``},
			{`<string key="a"`, `<string`},
			{`scope="event"><string key="concept:name"`, `scope="event"><string key="other"`},
			{`2020-01-01T00:00:00Z`, `2020-01-01`},
			{`key="n" value="1"`, `key="n" value="one"`},
			{`key="n"`, `key="d"`},
			{`f81d4fae-`, ``},
			{`value="true"`, `value="yes"`},
			{`<values>`, ``},
			{`key="n"`, `key="cost:total"`},
		}},
		{eventlog.ValidateOCEL, ocel, [][2]string{
			{`"eventTypes"`, `"types"`},
			{`"integer"`, `"int"`},
			{`"n", "type"`, `"m", "type"`},
			{`"value": "1"`, `"value": 1`},
			{`"value": "1"`, `"value": "one"`},
			{`"name": "n", "value"`, `"value"`},
			{`"objectId": "k"`, `"objectId": "m"`},
			{`, "qualifier": ""`, ``},
			{`"type": "x", "time"`, `"type": "y", "time"`},
			{`"time": "2020-01-01T00:00:00Z", `, ``},
			{`"time": "2020-01-01T00:00:00Z"`, `"time": "2020"`},
			{`, "time": "1970-01-01T00:00:00Z"`, ``},
			{`"objects": [`, `"objects": [{"id": "k", "type": "c"},`},
			{`"events": [`, `"events": null, "x": [`},
		}},
	} {
		if err := c.judge([]byte(c.doc)); err != nil {
			t.Errorf("a good log: %v", err)
		}
		for _, p := range c.plant {
			doc := strings.Replace(c.doc, p[0], p[1], 1)
			if doc == c.doc {
				t.Errorf("no %s to plant a fault in", p[0])
			}
			if c.judge([]byte(doc)) == nil {
				t.Errorf("%s instead of %s is not noticed", p[1], p[0])
			}
		}
	}
}
