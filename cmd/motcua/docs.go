package main

import (
	"embed"
	"io/fs"
)

//go:embed docs
var docsFolder embed.FS

// documentation returns the embedded guides that the server shows at /docs.
func documentation() fs.FS {
	pages, _ := fs.Sub(docsFolder, "docs") // the name is valid, so this cannot fail
	return pages
}
