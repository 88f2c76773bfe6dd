package officefile_test

import (
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/internal/officefile"
)

// Many systems export an HTML table in a file named .xls. This example reads such a file.
func Example() {
	exported := []byte(`<table>
		<tr><th>Step</th><th>Time limit</th></tr>
		<tr><td>Examine</td><td> 3&nbsp;days </td></tr>
	</table>`)

	book, err := officefile.ReadHTML(officefile.Decode(exported))
	if err != nil {
		log.Fatal(err)
	}
	for _, row := range book.Sheets[0].Rows {
		fmt.Printf("%d: %q\n", row.Line, officefile.Clean(row.Cells[1]))
	}
	// Output:
	// 1: "Time limit"
	// 2: "3 days"
}
