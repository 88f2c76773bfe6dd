package eventlog

import (
	"io"
	"iter"
)

// xesReader streams one XES file, once.
type xesReader struct {
	in           io.Reader
	decompressed bool // Open has already applied decompress to in
	o            Options
	tags         *tagReader
	trace        Trace
	traceAttrs   []Attribute // of the current trace
	eventAttrs   []Attribute // of all its events
	spans        []span      // each event's range in eventAttrs
	size         int         // bytes kept for the current trace
	names        interner
	keys         *keySet
	orphans      int
	index        int
}

// span is a half-open range of indexes.
type span struct{ from, to int }

// newXESReader returns a reader for a plain or gzipped file. The caller closes r.
func newXESReader(r io.Reader, o Options) *xesReader {
	o.Limits = o.Limits.withDefaults()
	return &xesReader{in: r, o: o, names: interner{}, keys: newKeySet(o.Only)}
}

// Orphans returns the number of events so far outside any trace. They are skipped.
func (r *xesReader) Orphans() int { return r.orphans }

// Keys returns the sorted keys of the event attributes read so far, or some of them if
// there are very many.
func (r *xesReader) Keys() []string { return r.keys.sorted() }

// Has reports whether an event read so far has the attribute.
func (r *xesReader) Has(key string) bool { return r.keys.has(key) }

// Dates returns "": XES uses the standard form.
func (r *xesReader) Dates() DateOrder { return "" }

// Traces yields the traces in file order. A trace is valid until the next is yielded. An
// error, always an [*Error], ends the sequence.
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

// start reads up to the content of <log>.
func (r *xesReader) start() error {
	if !r.decompressed {
		in, err := decompress(r.in, r.o.Limits)
		if err != nil {
			return err
		}
		r.in = in
	}

	tags, err := newTagReader(r.in, r.o.Limits)
	if err != nil {
		return err
	}
	r.tags = tags

	kind, err := r.tags.next()
	if err != nil {
		return err
	}
	if kind != tokenOpen || r.tags.name() != "log" {
		return r.tags.locate(newError("not an XES file: the root element is <%s>", clip(r.tags.name())))
	}
	return nil
}

// next reads the next trace and reports whether there was one.
func (r *xesReader) next() (bool, error) {
	for {
		kind, err := r.tags.next()
		if err != nil {
			return false, err
		}
		switch {
		case kind == tokenEnd:
			return false, nil
		case kind == tokenClose: // </log>: the tagReader checks that nothing follows
			continue
		case r.tags.name() == "trace":
			if err := r.readTrace(); err != nil {
				return false, err
			}
			return true, nil
		case r.tags.name() == "event":
			r.orphans++
		}
		// Skip an event outside any trace, and extensions, globals, classifiers and log attributes. Globals are
		// declarations, not values, and nothing here needs the others.
		if err := r.skip(); err != nil {
			return false, err
		}
	}
}

// readTrace reads the trace whose start tag was just read.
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

	// The events get their parts of r.eventAttrs only now, because appending may have moved it.
	for i, part := range r.spans {
		r.trace.Events[i].Attrs = r.eventAttrs[part.from:part.to:part.to]
	}
	return nil
}

// readEvent appends the event whose start tag was just read to the trace.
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

// isWanted records the key of the event attribute whose start tag was just read, and
// reports whether to keep it. Malformed elements are left to readAttribute.
func (r *xesReader) isWanted() bool {
	if _, ok := kindOf(r.tags.name()); !ok {
		return true
	}
	key, ok := r.tags.attr("key")
	return !ok || r.keys.note(key)
}

// readAttribute appends the attribute whose start tag was just read, and skips any other
// element. Keys are optional inside a list.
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
		return nil, r.tags.locate(newError("<%s> has no key", kind))
	}
	value, hasValue := r.tags.attr("value")
	if err := r.charge(len(key) + len(value) + traceItemOverhead); err != nil {
		return nil, err
	}

	isCollection := kind == List || kind == Container
	attr := Attribute{Key: r.names.intern(key), Kind: kind, NoValue: !hasValue && !isCollection}
	if kind == Date || kind == Int || kind == Float {
		attr.Text = value // these seldom recur, and would fill the interner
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

// readValues reads the content of <values>.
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

// skip skips the element whose start tag was just read.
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

// charge adds n bytes to the size of the current trace and enforces its limit.
func (r *xesReader) charge(n int) error {
	r.size += n
	if r.size > r.o.Limits.Trace {
		return r.tags.locate(errTraceTooLong(r.o.Limits.Trace))
	}
	return nil
}
