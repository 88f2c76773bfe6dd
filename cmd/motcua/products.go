package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/view"
)

func productsCmd(a *app) *cobra.Command {
	var district, officer, month, at string
	c := &cobra.Command{
		Use:   "products",
		Short: a.Say("Sản phẩm công việc của một công chức trong tháng, để tự đánh giá", "The work an officer did in a month, for their self-assessment"),
		Long: a.Say(`Liệt kê hồ sơ đã tiếp nhận và các bước đã hoàn thành: số lượng, ngày nhận, hạn, ngày xong. Bước đã quá hạn trước khi đến tay thì nói rõ.
Ghi chú, nhận xử lý và chuyển tiếp không phải là sản phẩm.`,
			`Lists the dossiers received and the steps brought to their end: how many, when they came, by when they were due, when they were done. A step
that was late already when it came says so. Notes, claims and cases passed on are no products.`),
		Example: "  motcua products --as dung --month 2026-12",
		Args:    cobra.NoArgs,
		RunE: a.query(&at, func(ctx context.Context, s *session, _ []string) error {
			if err := s.resolveDistrict(ctx, &district); err != nil {
				return err
			}
			doc, err := view.ShowProducts(ctx, s.Engine, a.Lang, district, officer, month)
			if err != nil {
				return err
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	f := a.Flags(c)
	f.Require(&officer, "--as OFFICER", "mã công chức", "the officer's id")
	f.Add(&month, "--month MONTH", "tháng, như 2026-12 (mặc định: tháng này)", "the month, as in 2026-12 (default: this one)")
	f.Add(&district, "--district DISTRICT", "chỉ địa phương này", "this district only")
	addAsOfFlag(f, &at)
	return c
}
