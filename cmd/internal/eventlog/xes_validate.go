package eventlog

import (
	"encoding/xml"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

type element struct {
	XMLName  xml.Name
	Attrs    []xml.Attr `xml:",any,attr"`
	Children []element  `xml:",any"`
}

func (e *element) get(name string) string {
	for _, a := range e.Attrs {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// order is the order of a log's children in the XES schema. "" stands for attributes.
var order = []string{"extension", "global", "classifier", "", "trace"}

// ValidateXES returns the first violation of XES in a file, or nil. It checks the order of
// elements, the types of values, that every prefix has an extension, and that every
// trace and event has the attributes that the globals declare.
func ValidateXES(b []byte) error {
	var log element
	if err := xml.Unmarshal(b, &log); err != nil {
		return err
	}
	if log.XMLName.Local != "log" || log.XMLName.Space != "http://www.xes-standard.org/" || log.get("xes.version") == "" || log.get("xes.features") == "" {
		return fmt.Errorf("the root is %v with %v", log.XMLName, log.Attrs)
	}
	j := xesChecker{globals: map[string][]string{}}
	last := 0
	for i := range log.Children {
		e := &log.Children[i]
		place := max(slices.Index(order, e.XMLName.Local), 0)
		if kinds[e.XMLName.Local] != nil {
			place = 3
		} else if e.XMLName.Local != order[place] {
			return fmt.Errorf("a log has no <%s>", e.XMLName.Local)
		}
		if place < last {
			return fmt.Errorf("<%s> is out of order", e.XMLName.Local)
		}
		last = place
		if err := j.logChild(e); err != nil {
			return err
		}
	}
	return nil
}

type xesChecker struct {
	prefixes []string
	globals  map[string][]string // keys by scope
}

func (j *xesChecker) logChild(e *element) error {
	switch e.XMLName.Local {
	case "extension":
		if e.get("name") == "" || e.get("prefix") == "" || !strings.HasPrefix(e.get("uri"), "http") {
			return fmt.Errorf("extension %v", e.Attrs)
		}
		j.prefixes = append(j.prefixes, e.get("prefix"))
		return nil
	case "global":
		for i := range e.Children {
			j.globals[e.get("scope")] = append(j.globals[e.get("scope")], e.Children[i].get("key"))
		}
		return j.attributes(e.Children)
	case "classifier":
		for key := range strings.FieldsSeq(e.get("keys")) {
			if !slices.Contains(j.globals["event"], key) {
				return fmt.Errorf("the classifier uses %q, which is not declared global", key)
			}
		}
		return nil
	case "trace":
		return j.traceOrEvent(e)
	}
	return j.attribute(e)
}

// traceOrEvent checks a trace or an event.
func (j *xesChecker) traceOrEvent(e *element) error {
	var own []element
	keys := map[string]bool{}
	for i := range e.Children {
		c := &e.Children[i]
		if c.XMLName.Local == "event" && e.XMLName.Local == "trace" {
			if err := j.traceOrEvent(c); err != nil {
				return err
			}
			continue
		}
		if keys[c.get("key")] {
			return fmt.Errorf("the key %q appears twice", c.get("key"))
		}
		keys[c.get("key")] = true
		own = append(own, *c)
	}
	for _, key := range j.globals[e.XMLName.Local] {
		if !keys[key] {
			return fmt.Errorf("a %s lacks %q, which is declared global", e.XMLName.Local, key)
		}
	}
	return j.attributes(own)
}

func (j *xesChecker) attributes(list []element) error {
	for i := range list {
		if err := j.attribute(&list[i]); err != nil {
			return err
		}
	}
	return nil
}

var uuidPattern = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// kinds has a check for the value of each attribute kind. Lists and containers have no
// value.
var kinds = map[string]func(string) error{
	"string":  func(string) error { return nil },
	"date":    func(s string) error { _, err := time.Parse(time.RFC3339Nano, s); return err },
	"int":     func(s string) error { _, err := strconv.ParseInt(s, 10, 64); return err },
	"float":   func(s string) error { _, err := strconv.ParseFloat(s, 64); return err },
	"boolean": func(s string) error { return oneOf(s, "true", "false") },
	"id": func(s string) error {
		if !uuidPattern.MatchString(s) {
			return errors.New("not a UUID")
		}
		return nil
	},
	"list":      func(s string) error { return oneOf(s, "") },
	"container": func(s string) error { return oneOf(s, "") },
}

func oneOf(s string, allowed ...string) error {
	if !slices.Contains(allowed, s) {
		return fmt.Errorf("not one of %q", allowed)
	}
	return nil
}

func (j *xesChecker) attribute(e *element) error {
	kind, key := e.XMLName.Local, e.get("key")
	check := kinds[kind]
	if check == nil || key == "" {
		return fmt.Errorf("<%s key=%q> is not an attribute", kind, key)
	}
	if err := check(e.get("value")); err != nil {
		return fmt.Errorf("%s %q: %w", kind, key, err)
	}
	if prefix, _, ok := strings.Cut(key, ":"); ok && !slices.Contains(j.prefixes, prefix) {
		return fmt.Errorf("no extension declares %q", key)
	}
	if kind == "list" {
		if len(e.Children) != 1 || e.Children[0].XMLName.Local != "values" {
			return fmt.Errorf("the list %q has no values", key)
		}
		return j.attributes(e.Children[0].Children)
	}
	return j.attributes(e.Children)
}
