package admin_test

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestOnlyProvinceCanChangeWardClassificationSuchAsRemoteOrIsland(t *testing.T) {
	p := virtualProvince(t)
	load := func(district, officer, classes string) error {
		client := p.As(view.Identity{District: district, Officer: officer}).InDistrict("a")
		file := source.File{Name: "a.yaml", Text: []byte(commune("a") + classes)}
		_, err := admin.For(client).LoadDistricts(t.Context(), []source.File{file}, admin.LoadOptions{})
		return err
	}

	if err := load("a", "quan", "classes: [remote]\n"); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("the ward gave itself a class: %v", err)
	}
	Must(t, load("province", "van", "classes: [remote, island]\n"))
	Must(t, load("a", "quan", "classes: [island, remote]\n"))
	if err := load("a", "quan", ""); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("the ward left its classes: %v", err)
	}
}
