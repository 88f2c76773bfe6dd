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

// ValidateXES returns the first violation of XES that it finds in a file, or nil. It checks the order of the log's
// children, the types of values, that every prefix has an extension, and that every trace and event has the attributes
// that the globals declare. Tests use it on the output of this package, so it also demands what the writer always
// supplies, such as the namespace and xes.features.
func ValidateXES(b []byte) error {
	var log element
	if err := xml.Unmarshal(b, &log); err != nil {
		return err
	}
	isLog := log.XMLName.Local == "log" && log.XMLName.Space == "http://www.xes-standard.org/"
	if !isLog || log.get("xes.version") == "" || log.get("xes.features") == "" {
		return fmt.Errorf("the root is %v with %v", log.XMLName, log.Attrs)
	}

	checker := xesChecker{globals: map[string][]string{}}
	lastPlace := 0
	for i := range log.Children {
		child := &log.Children[i]
		name := child.XMLName.Local
		place := slices.Index(order, name)
		if isAttribute := kinds[name] != nil; isAttribute {
			place = slices.Index(order, "")
		}

		if place < 0 {
			return fmt.Errorf("a log has no <%s>", name)
		}
		if place < lastPlace {
			return fmt.Errorf("<%s> is out of order", name)
		}
		lastPlace = place

		if err := checker.logChild(child); err != nil {
			return err
		}
	}
	return nil
}

type xesChecker struct {
	prefixes []string
	globals  map[string][]string // keys by scope
}

// logChild checks a child of <log>. It notes what extensions and globals declare, for checking the children that
// follow them.
func (j *xesChecker) logChild(e *element) error {
	switch e.XMLName.Local {
	case "extension":
		// The URI is not fetched. It need only look like a web address, as those that the writer declares do.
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
			// A classifier must be able to class every event, and only a global attribute is sure to be in each.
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

// traceOrEvent checks the attributes of a trace or an event: no key may be repeated, and no global may be missing. It
// checks the events of a trace in the same way.
func (j *xesChecker) traceOrEvent(parent *element) error {
	scope := parent.XMLName.Local
	var attrs []element
	keys := map[string]bool{}
	for i := range parent.Children {
		child := &parent.Children[i]
		// Only a trace has events. An <event> inside an event is taken for an attribute, and is refused as one.
		if scope == "trace" && child.XMLName.Local == "event" {
			if err := j.traceOrEvent(child); err != nil {
				return err
			}
			continue
		}

		key := child.get("key")
		if keys[key] {
			return fmt.Errorf("the key %q appears twice", key)
		}
		keys[key] = true
		attrs = append(attrs, *child)
	}

	for _, key := range j.globals[scope] {
		if !keys[key] {
			return fmt.Errorf("a %s lacks %q, which is declared global", scope, key)
		}
	}
	return j.attributes(attrs)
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

// attribute checks an attribute and those nested in it.
func (j *xesChecker) attribute(attr *element) error {
	kind, key := attr.XMLName.Local, attr.get("key")
	checkValue := kinds[kind]
	if checkValue == nil || key == "" {
		return fmt.Errorf("<%s key=%q> is not an attribute", kind, key)
	}
	if err := checkValue(attr.get("value")); err != nil {
		return fmt.Errorf("%s %q: %w", kind, key, err)
	}
	if prefix, _, hasPrefix := strings.Cut(key, ":"); hasPrefix && !slices.Contains(j.prefixes, prefix) {
		return fmt.Errorf("no extension declares %q", key)
	}

	// XES wraps the elements of a list in one <values>. The children of any other attribute stand directly in it.
	if kind != "list" {
		return j.attributes(attr.Children)
	}
	if len(attr.Children) != 1 || attr.Children[0].XMLName.Local != "values" {
		return fmt.Errorf("the list %q has no values", key)
	}
	return j.attributes(attr.Children[0].Children)
}
