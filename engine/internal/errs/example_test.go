package errs_test

import (
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errs"
)

func Example() {
	var err error = errs.NoCase("PP-1234567").WithHint("%s", i18n.Text{VI: "kiểm tra lại số hồ sơ", EN: "check the case number"})

	fmt.Println(errors.Is(err, errs.ErrNotFound))
	if e, ok := errors.AsType[*errs.Error](err); ok {
		fmt.Println(e.Text().In(i18n.EN))
		fmt.Println(e.Text().In(i18n.VI))
	}
	// Output:
	// true
	// no case «PP-1234567»; check the case number
	// không có hồ sơ «PP-1234567»; kiểm tra lại số hồ sơ
}
