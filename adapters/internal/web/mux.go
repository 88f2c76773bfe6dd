package web

import "net/http"

// Mux is an [http.ServeMux] that can list its routes. The benchmark of reads uses that to request every route. The zero
// value is an empty Mux.
type Mux struct {
	http.ServeMux
	patterns []string
}

// Handle registers handler for pattern.
func (m *Mux) Handle(pattern string, handler http.Handler) {
	m.ServeMux.Handle(pattern, handler)
	m.patterns = append(m.patterns, pattern)
}

// HandleFunc registers handler for pattern.
func (m *Mux) HandleFunc(pattern string, handler func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(handler))
}

// Patterns returns the registered patterns. The result must not be modified.
func (m *Mux) Patterns() []string { return m.patterns }

// Router is a handler that passes requests through middleware to a [Mux], and can still list the Mux's routes.
type Router struct {
	http.Handler
	Mux *Mux
}

// Patterns returns [Mux.Patterns].
func (r Router) Patterns() []string { return r.Mux.Patterns() }
