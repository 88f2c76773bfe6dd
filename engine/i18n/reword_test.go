package i18n_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/i18n"
)

func ExampleText_Reword() {
	advice := i18n.Rewordable("ask “%s”", "binh")
	text := i18n.Rewordable("unit “%s” has %d cases; %v", "land", 3, advice)

	titles := map[any]string{"land": "Land office", "binh": "Bình"}
	withTitles := text.Reword(func(arg any) any {
		if title, ok := titles[arg]; ok {
			return title
		}
		return arg
	})

	fmt.Println(text.In(i18n.EN))
	fmt.Println(withTitles.In(i18n.EN))
	// Output:
	// unit “land” has 3 cases; ask “binh”
	// unit “Land office” has 3 cases; ask “Bình”
}
