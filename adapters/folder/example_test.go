package folder_test

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"strings"

	"github.com/motcua/motcua/adapters/folder"
)

// An upload stays in the subfolder "new" until a case refers to it. The example shows the calls that the engine makes.
// A program only needs to set engine.Config.Attachments.
func ExampleAttachments() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "attachments")
	check(err)
	defer os.RemoveAll(dir)

	attachments := folder.NewAttachments(dir)
	printFiles := func() {
		files, err := fs.Glob(os.DirFS(dir), "*/*")
		check(err)
		fmt.Printf("%.12s\n", files) // the first 12 characters of each path
	}

	// The function that writes the file also returns its name.
	name := strings.Repeat("3fa9", 16)
	write := func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "a scanned site plan")
		return name, err
	}
	check(attachments.Put(ctx, write))
	printFiles()

	// A case now refers to the file.
	check(attachments.Attach(ctx, name))
	printFiles()
	// Output:
	// [new/3fa93fa9]
	// [3f/3fa93fa93]
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
