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
	s            *scanner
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
	r.s = newScanner(r.in, r.o.Limits.Token, r.o.Limits.Depth)
	kind, err := r.s.next()
	if err != nil {
		return err
	}
	if kind != tokenOpen || string(r.s.name) != "log" {
		return r.s.locate(newError("not an XES file: the root element is <%s>", clip(r.s.name)))
	}
	return nil
}

// next reads the next trace and reports whether there was one.
func (r *xesReader) next() (bool, error) {
	for {
		kind, err := r.s.next()
		if err != nil {
			return false, err
		}
		switch {
		case kind == tokenEnd:
			return false, nil
		case kind == tokenClose: // </log>: the scanner checks that nothing follows
			continue
		case string(r.s.name) == "trace":
			return true, r.readTrace()
		case string(r.s.name) == "event":
			r.orphans++
		}
		// Skip extensions, globals, classifiers and log attributes. Globals are declarations,
		// not values, and nothing here needs the others.
		if err := r.skip(); err != nil {
			return false, err
		}
	}
}

// readTrace reads the trace whose start tag was just read.
func (r *xesReader) readTrace() error {
	r.trace = Trace{Index: r.index, Line: r.s.tagLine, Events: r.trace.Events[:0]}
	r.index++
	r.eventAttrs = r.eventAttrs[:0]
	r.spans = r.spans[:0]
	r.size = 0
	own := r.traceAttrs[:0]
	for {
		kind, err := r.s.next()
		if err != nil {
			return err
		}
		if kind == tokenClose {
			break
		}
		if string(r.s.name) == "event" {
			if err := r.readEvent(); err != nil {
				return err
			}
			continue
		}
		if own, err = r.readAttribute(own, false); err != nil {
			return err
		}
	}
	r.traceAttrs, r.trace.Attrs = own, own
	for i, s := range r.spans {
		r.trace.Events[i].Attrs = r.eventAttrs[s.from:s.to:s.to]
	}
	return nil
}

func (r *xesReader) readEvent() error {
	e := Event{Seq: len(r.trace.Events), Line: r.s.tagLine}
	from := len(r.eventAttrs)
	for {
		kind, err := r.s.next()
		if err != nil {
			return err
		}
		if kind == tokenClose {
			break
		}
		if !r.isWanted() {
			if err := r.skip(); err != nil {
				return err
			}
			continue
		}
		before := len(r.eventAttrs)
		line, col := r.s.tagLine, r.s.tagCol
		if r.eventAttrs, err = r.readAttribute(r.eventAttrs, false); err != nil {
			return err
		}
		if !r.o.SkipTimes && len(r.eventAttrs) > before && r.eventAttrs[before].Key == "time:timestamp" && e.At.IsZero() {
			a := r.eventAttrs[before]
			t, err := parseTime(a.Text, r.o.Zone)
			if err != nil && a.Kind == Date && a.Text != "" {
				return &Error{Line: line, Col: col, text: badTime(a.Text, err).text, cause: err}
			}
			e.At = t
		}
	}
	if err := r.charge(64); err != nil {
		return err
	}
	r.trace.Events = append(r.trace.Events, e)
	r.spans = append(r.spans, span{from, len(r.eventAttrs)})
	return nil
}

func badTime(text string, err error) *Error {
	text = string(clip([]byte(text)))
	if err == errZone {
		return newError("the time %q has no offset: use --offset", text)
	}
	return newError("%q is not a valid time", text)
}

// isWanted records the key of the event attribute whose start tag was just read, and
// reports whether to keep it. Malformed elements are left to readAttribute.
func (r *xesReader) isWanted() bool {
	if _, ok := kindOf(r.s.name); !ok {
		return true
	}
	key, ok := r.s.attr("key")
	return !ok || r.keys.note(key)
}

// readAttribute appends the attribute whose start tag was just read, and skips any other
// element. Keys are optional inside a list.
func (r *xesReader) readAttribute(to []Attribute, listed bool) ([]Attribute, error) {
	kind, ok := kindOf(r.s.name)
	if !ok {
		return to, r.skip()
	}
	key, ok := r.s.attr("key")
	if !ok && !listed {
		return to, r.s.locate(newError("<%s> has no key", kind))
	}
	value, valued := r.s.attr("value")
	if err := r.charge(len(key) + len(value) + 64); err != nil {
		return to, err
	}
	a := Attribute{Key: r.names.fromBytes(key), Kind: kind, NoValue: !valued && kind != List && kind != Container}
	if kind == Date || kind == Int || kind == Float {
		a.Text = string(value)
	} else {
		a.Text = r.names.fromBytes(value)
	}
	for {
		token, err := r.s.next()
		if err != nil {
			return to, err
		}
		if token == tokenClose {
			return append(to, a), nil
		}
		if kind == List && string(r.s.name) == "values" {
			a.Children, err = r.readValues(a.Children)
		} else {
			a.Children, err = r.readAttribute(a.Children, kind == List)
		}
		if err != nil {
			return to, err
		}
	}
}

// readValues reads the content of <values>.
func (r *xesReader) readValues(to []Attribute) ([]Attribute, error) {
	for {
		token, err := r.s.next()
		if err != nil || token == tokenClose {
			return to, err
		}
		if to, err = r.readAttribute(to, true); err != nil {
			return to, err
		}
	}
}

// skip skips the element whose start tag was just read.
func (r *xesReader) skip() error {
	for level := 1; level > 0; {
		kind, err := r.s.next()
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
	if r.size += n; r.size > r.o.Limits.Trace {
		return r.s.locate(errTraceTooLong(r.o.Limits.Trace))
	}
	return nil
}
