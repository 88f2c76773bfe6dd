package officefile_test

import (
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/officefile"
)

// The headings reveal that the separator is the semicolon, although the text has commas too.
func Example() {
	saved := []byte("Step;Time limit, in days\nExamine;  0,5 \n")
	isHeading := func(cells []string) bool { return cells[0] == "Step" }

	book, err := officefile.Read(saved, officefile.Layout{IsHeading: isHeading})
	if err != nil {
		log.Fatal(err)
	}
	for _, row := range book.Sheets[0].Rows {
		fmt.Printf("%d: %q\n", row.Line, officefile.Clean(row.Cells[1]))
	}
	// Output:
	// 1: "Time limit, in days"
	// 2: "0,5"
}
