package view_test

import (
	"encoding/json"
	"fmt"
	"log"

	"github.com/motcua/motcua/engine/view"
)

// Decoding into a FormSchema keeps the properties in their original order, which a map would lose.
func ExampleFormSchema() {
	const text = `{"type": "object", "properties": {
		"street": {"title": "Street", "type": "string"},
		"floors": {"title": "Floors", "type": "integer"}
	}}`

	var schema view.FormSchema
	if err := json.Unmarshal([]byte(text), &schema); err != nil {
		log.Fatal(err)
	}
	for _, property := range schema.Properties {
		fmt.Println(property.Key, property.Type)
	}
	// Output:
	// street string
	// floors integer
}
