package errs_test

import (
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

func Example() {
	var err error = &errs.Error{ // as the engine returns it
		Kind:    errs.ErrNotFound,
		Message: i18n.Text{VI: "không có hồ sơ “PP-1234567”", EN: "no case “PP-1234567”"},
		Hint:    i18n.Text{VI: "kiểm tra lại số hồ sơ", EN: "check the case number"},
	}

	fmt.Println(errors.Is(err, errs.ErrNotFound))
	if e, ok := errors.AsType[*errs.Error](err); ok {
		fmt.Println(e.Text().In(i18n.EN))
		fmt.Println(e.Text().In(i18n.VI))
	}
	// Output:
	// true
	// no case “PP-1234567”; check the case number
	// không có hồ sơ “PP-1234567”; kiểm tra lại số hồ sơ
}
