package catalogue

import (
	"crypto/sha256"
	"slices"

	"github.com/motcua/motcua/engine/domain/source"
	libcache "github.com/motcua/motcua/engine/internal/lib/cache"
)

// Parsing and compiling depend only on the bytes of a file and of the files that it refers to, so all engines of a
// process share the latest results, and none can go stale. A dry run and the real load thus compile a file once, and
// so do tests that open an engine each.
var (
	headings     = libcache.NewRecent[[sha256.Size]byte, source.Heading](memoBytes)
	parsedFiles  = libcache.NewRecent[[sha256.Size]byte, *source.Parsed](memoBytes)
	compilations = libcache.NewRecent[compilationKey, compilation](memoBytes)
	fittingPairs = libcache.NewRecent[[2]string, bool](memoBytes) // the results of CanOpen, by the two rules hashes
)

// memoBytes is the total size of the files whose results are kept. The shipped procedures need half of it.
const memoBytes = 512 << 10

type compilationKey struct {
	file *source.Parsed
	name string // the file's name, which appears in diagnostics
}

// compilation is the result of compiling one file, with the other files on which the result depends.
type compilation struct {
	result  Published
	related map[string]*source.Parsed // by procedure; nil for one that was not found
}

// ReadHeading is like [source.ReadHeading], but reuses recent results.
func ReadHeading(text []byte) source.Heading { return memoised(headings, text, source.ReadHeading) }

// parse is like [source.Read], but reuses recent results.
func parse(text []byte) *source.Parsed { return memoised(parsedFiles, text, source.Read) }

func memoised[V any](results *libcache.Recent[[sha256.Size]byte, V], text []byte, read func([]byte) V) V {
	hash := sha256.Sum256(text)
	result, ok := results.Get(hash)
	if !ok {
		result = read(text)
		results.Put(hash, result, len(text))
	}
	return result
}

// compileFile compiles file, or reuses a recent result if the procedures that file refers to are still the same. It
// finds those with lookup, and parses all files with parse. If file is invalid, the result has a nil Machine, and its
// Warnings hold the errors.
func compileFile(file source.File, lookup source.Lookup, parse func([]byte) *source.Parsed) Published {
	find := func(name string) *source.Parsed {
		text, err := lookup(name)
		if err != nil {
			return nil
		}
		return parse(text)
	}

	key := compilationKey{parse(file.Text), file.Name}
	c, ok := compilations.Get(key)
	for name, related := range c.related {
		ok = ok && find(name) == related
	}
	if !ok {
		c = compilation{related: map[string]*source.Parsed{}}
		machine, def, diags := key.file.Compile(file.Name, func(name string) *source.Parsed {
			c.related[name] = find(name)
			return c.related[name]
		})
		c.result = Published{Machine: machine, Definition: def, Warnings: diags}
		compilations.Put(key, c, len(file.Text))
	}

	c.result.Warnings = slices.Clone(c.result.Warnings)
	return c.result
}
