package eventlog

import (
	"io"
	"iter"
	"slices"
)

// xesReader is the [Log] for XES, the XML format for event logs. It streams the file and holds only one case in memory,
// so its traces can be read only once.
type xesReader struct {
	o          Options
	tags       *tagReader
	trace      Trace
	traceAttrs []Attribute // the attributes of the current case
	eventAttrs []Attribute // the attributes of all events of the current case
	spans      []span      // each event's range in eventAttrs
	size       int         // the bytes counted towards Limits.Trace for the current case
	names      interner
	keys       *keySet
	orphans    int
	index      int
}

// span is a half-open range of indexes.
type span struct{ from, to int }

// newXESReader returns a reader for the decoded text of an XES file. The caller remains responsible for closing r.
func newXESReader(r io.Reader, o Options) *xesReader {
	o.Limits = o.Limits.withDefaults()
	return &xesReader{tags: newTagReader(r, o.Limits), o: o, names: interner{}, keys: newKeySet(o.Only)}
}

// Orphans implements [Log]. It returns how many events were skipped so far because they are outside any <trace>
// element.
func (r *xesReader) Orphans() int { return r.orphans }

// Keys implements [Log]. The list may be incomplete if the file has very many or very long keys.
func (r *xesReader) Keys() []string { return sortedKeys(r.keys.seen) }

// Has implements [Log].
func (r *xesReader) Has(key string) bool { return r.keys.seen[key] }

// Dates implements [Log]. It always returns the standard order, yyyy-mm-dd, which XES requires.
func (r *xesReader) Dates() DateOrder { return "" }

// Traces implements [Log]. It yields each case as soon as that case has been read. A trace is valid only until the next
// trace is yielded. An error ends the sequence, and is always an [*Error].
func (r *xesReader) Traces() iter.Seq2[*Trace, error] {
	return func(yield func(*Trace, error) bool) {
		if err := r.start(); err != nil {
			yield(nil, err)
			return
		}
		for {
			ok, err := r.next()
			if err != nil {
				yield(nil, err)
				return
			}
			if !ok || !yield(&r.trace, nil) {
				return
			}
		}
	}
}

// start reads the start tag of the root element. It returns an error if the root is not <log>.
func (r *xesReader) start() error {
	kind, err := r.tags.next()
	if err != nil {
		return err
	}
	if kind != tokenOpen || r.tags.name() != "log" {
		return r.tags.locate(newError("not an XES file: the root element is <%s>", clip(r.tags.name())))
	}
	return nil
}

// next reads the next <trace> element, which is one case, into r.trace. It returns false at the end of the file.
func (r *xesReader) next() (bool, error) {
	for {
		kind, err := r.tags.next()
		if err != nil {
			return false, err
		}
		switch {
		case kind == tokenEnd:
			return false, nil
		case kind == tokenClose: // this is </log>; keep reading, so that the tagReader checks that nothing follows
			continue
		case r.tags.name() == "trace":
			if err := r.readTrace(); err != nil {
				return false, err
			}
			return true, nil
		case r.tags.name() == "event":
			r.orphans++
		case slices.Contains([]string{"object-types", "event-types", "objects", "events"}, r.tags.name()):
			return false, newError("this is OCEL in XML; of OCEL 2.0, only the JSON form is supported")
		}
		// Skip everything that is not a <trace>, including stray events. The default attribute values that <global>
		// elements declare are deliberately ignored.
		if err := r.skip(); err != nil {
			return false, err
		}
	}
}

// readTrace reads the attributes and events of a <trace> element, which is one case, into r.trace. The start tag must
// have just been read. The buffers of the previous trace are reused.
func (r *xesReader) readTrace() error {
	r.trace = Trace{Index: r.index, Events: r.trace.Events[:0]}
	r.index++
	r.eventAttrs = r.eventAttrs[:0]
	r.spans = r.spans[:0]
	r.size = 0

	attrs := r.traceAttrs[:0]
	for {
		token, err := r.tags.next()
		if err != nil {
			return err
		}
		if token == tokenClose {
			break
		}

		if r.tags.name() == "event" {
			err = r.readEvent()
		} else {
			attrs, err = r.readAttribute(attrs, false)
		}
		if err != nil {
			return err
		}
	}
	r.traceAttrs = attrs
	r.trace.Attrs = attrs

	// Slice r.eventAttrs only now, because appending may have reallocated it.
	for i, part := range r.spans {
		r.trace.Events[i].Attrs = r.eventAttrs[part.from:part.to:part.to]
	}
	return nil
}

// readEvent reads an <event> element whose start tag has just been read, and appends the event to r.trace. The event's
// wanted attributes go into r.eventAttrs; readTrace attaches them to the event when the whole trace has been read.
func (r *xesReader) readEvent() error {
	event := Event{Seq: len(r.trace.Events), Line: r.tags.line}
	from := len(r.eventAttrs)
	for {
		token, err := r.tags.next()
		if err != nil {
			return err
		}
		if token == tokenClose {
			break
		}

		if r.isWanted() {
			r.eventAttrs, err = r.readAttribute(r.eventAttrs, false)
		} else {
			err = r.skip()
		}
		if err != nil {
			return err
		}
	}

	if err := r.charge(traceItemOverhead); err != nil {
		return err
	}
	r.trace.Events = append(r.trace.Events, event)
	r.spans = append(r.spans, span{from, len(r.eventAttrs)})
	return nil
}

// isWanted reports whether to keep an attribute of an event. Call it just after reading the attribute's start tag. It
// also records the attribute's key in r.keys. It returns true for an unknown element or an element without a key, so
// that readAttribute can skip or reject it.
func (r *xesReader) isWanted() bool {
	if _, ok := kindOf(r.tags.name()); !ok {
		return true
	}
	key, ok := r.tags.attr("key")
	return !ok || r.keys.note(key)
}

// readAttribute reads an XES attribute element, such as <string key="org:group" value="desk"/>, with any nested
// attributes. The start tag must have just been read. readAttribute appends the attribute to the given slice and
// returns the result. An element that is not an attribute is skipped.
//
// A missing key is an error unless inList is true, because the elements of a list need no keys.
func (r *xesReader) readAttribute(to []Attribute, inList bool) ([]Attribute, error) {
	kind, isAttribute := kindOf(r.tags.name())
	if !isAttribute {
		if err := r.skip(); err != nil {
			return nil, err
		}
		return to, nil
	}
	key, hasKey := r.tags.attr("key")
	if !hasKey && !inList {
		return nil, r.tags.locate(newError("the element <%s> has no “key” attribute", kind))
	}
	value, hasValue := r.tags.attr("value")
	if err := r.charge(len(key) + len(value) + traceItemOverhead); err != nil {
		return nil, err
	}

	isCollection := kind == List || kind == Container
	attr := Attribute{Key: r.names.intern(key), Kind: kind, NoValue: !hasValue && !isCollection}
	if kind == Date || kind == Int || kind == Float {
		attr.Text = value // not interned, because such values seldom recur and would fill the interner
	} else {
		attr.Text = r.names.intern(value)
	}

	for {
		token, err := r.tags.next()
		if err != nil {
			return nil, err
		}
		if token == tokenClose {
			return append(to, attr), nil
		}

		// The elements of a list may be wrapped in <values> or not.
		if kind == List && r.tags.name() == "values" {
			attr.Children, err = r.readValues(attr.Children)
		} else {
			attr.Children, err = r.readAttribute(attr.Children, kind == List)
		}
		if err != nil {
			return nil, err
		}
	}
}

// readValues reads a <values> element, which wraps the elements of an XES list, and appends those elements to the given
// slice. The start tag must have just been read.
func (r *xesReader) readValues(to []Attribute) ([]Attribute, error) {
	for {
		token, err := r.tags.next()
		if err != nil {
			return nil, err
		}
		if token == tokenClose {
			return to, nil
		}

		to, err = r.readAttribute(to, true)
		if err != nil {
			return nil, err
		}
	}
}

// skip discards the rest of the XML element whose start tag has just been read, including any nested elements.
func (r *xesReader) skip() error {
	for level := 1; level > 0; {
		kind, err := r.tags.next()
		if err != nil {
			return err
		}
		if kind == tokenOpen {
			level++
		} else {
			level--
		}
	}
	return nil
}

// charge adds n bytes to the size of the current trace. It returns an error if the size then exceeds Limits.Trace.
func (r *xesReader) charge(n int) error {
	r.size += n
	if r.size > r.o.Limits.Trace {
		return r.tags.locate(errTraceTooLong(r.o.Limits.Trace))
	}
	return nil
}
