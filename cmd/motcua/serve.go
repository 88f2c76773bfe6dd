package main

import (
	"log/slog"
	"net"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
)

// serve is `motcua serve`.
type serve struct {
	*app
	server.Settings
	config string
}

func serveCmd(a *app) *cobra.Command {
	s := &serve{app: a, Settings: server.Settings{Listen: "127.0.0.1:8080"}}
	c := &cobra.Command{
		Use:   "serve",
		Short: a.Say("Chạy máy chủ: hồ sơ, thời hạn và API trong một chương trình", "Run the server: cases, deadlines and the API in one program"),
		Long: a.Say(`Chạy máy chủ trên cơ sở dữ liệu của --db: tính thời hạn, nhận lệnh qua API ở /api/v1. Dừng bằng Ctrl-C: việc đang làm được trả lời xong.
Mỗi cờ cũng đọc được từ biến môi trường (MOTCUA_LISTEN cho --listen) hoặc từ tệp --config với cùng tên (listen: 0.0.0.0:8443).
Người ở máy khác vào được thì cần HTTPS: --certificate và --key, hoặc một máy chủ đứng trước; khi đó --public-url là địa chỉ người ta gõ.`,
			`Runs the server over the database of --db: it keeps deadlines and takes commands through the API at /api/v1. Stop it with Ctrl-C: what is under way is answered.
Each flag can come from the environment, too (MOTCUA_LISTEN for --listen), or from the file of --config under the same name (listen: 0.0.0.0:8443).
People on other machines need HTTPS: --certificate and --key, or a proxy before it; then --public-url is the address that people type.`),
		Example: "  motcua serve --demo\n  motcua serve --db ward.db\n  motcua serve --config /etc/motcua.yaml",
		Args:    cobra.NoArgs,
		RunE:    s.run,
	}
	f := a.Flags(c)
	f.Add(&s.Listen, "--listen HOST:PORT", "địa chỉ và cổng", "address and port")
	f.Add(&s.PublicURL, "--public-url URL", "địa chỉ mà người dùng gõ, như https://motcua.phuong.example",
		"the address that people type, as in https://motcua.ward.example")
	f.Add(&s.Certificate, "--certificate FILE", "tệp chứng thư PEM cho HTTPS", "PEM file of the certificate for HTTPS")
	f.Add(&s.Key, "--key FILE", "tệp khóa PEM của chứng thư", "PEM file of the certificate's key")
	f.Add(&s.Backups, "--backups FOLDER", "thư mục giữ bản sao mỗi đêm; với tệp SQLite: thư mục backups cạnh tệp",
		"folder for a copy each night; for a SQLite file: the folder backups beside it")
	f.Add(&s.OpenID.Issuer, "--openid-issuer URL", "nơi xác thực tài khoản (OpenID Connect), như https://id.tinh.example; người dùng trở về /sign-in/openid/back",
		"the identity provider (OpenID Connect), as in https://id.province.example; it sends people back to /sign-in/openid/back")
	f.Add(&s.OpenID.ClientID, "--openid-client ID", "mã của máy chủ này ở nơi xác thực", "the id of this server at the provider")
	cli.MarkSecret(f.Add(&s.OpenID.ClientSecret, "--openid-secret SECRET", "khóa của máy chủ này ở nơi xác thực; nên đặt trong MOTCUA_OPENID_SECRET",
		"the secret of this server at the provider; best given as MOTCUA_OPENID_SECRET"))
	f.Add(&s.OpenID.Claim, "--openid-claim NAME", "trường so với login của tệp địa phương; mặc định preferred_username",
		"the claim that login of district files is matched with; preferred_username by default")
	f.Add(&s.OpenIDTitle, "--openid-title TEXT", "chữ trên nút đăng nhập, như Tài khoản của tỉnh", "what the button says, as in Account of the province")
	f.Add(&s.OpenID.AuthURL, "--openid-auth-url URL", "địa chỉ đăng nhập, nếu nơi xác thực không tự công bố",
		"the address to sign in at, if the provider publishes none")
	f.Add(&s.OpenID.TokenURL, "--openid-token-url URL", "địa chỉ lấy khóa, đi cùng --openid-auth-url",
		"the address of its tokens, together with --openid-auth-url")
	f.Add(&s.OpenID.KeysURL, "--openid-keys-url URL", "địa chỉ khóa công khai, đi cùng --openid-auth-url",
		"the address of its keys, together with --openid-auth-url")
	f.Add(&s.Systems, "--systems NAME=URL,...", "TÊN=ĐỊA-CHỈ,… của các hệ thống chính thức (case watch --system), để xem hồ sơ ở đó",
		"NAME=ADDRESS,… of official systems (case watch --system), to open dossiers there")
	f.Add(&s.config, "--config FILE", "tệp YAML có các thiết lập này", "YAML file with these settings")
	f.Add(&s.Demo, "--demo", "một thành phố mẫu đang sống, vào vai ai cũng được; chỉ trên máy này",
		"a sample city that lives, in which you can be anybody; on this machine only")
	return c
}

func (s *serve) run(c *cobra.Command, _ []string) error {
	settings, err := s.LoadSettings(c, s.config, s.Check)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.Listen)
	if err != nil {
		return cli.Failed(err, "không nghe được ở %s", "cannot listen at %s", s.Listen)
	}
	defer l.Close()
	s.PrintSettings(s.Err, settings)
	log := slog.New(slog.NewJSONHandler(s.Err, nil))
	backend, closeBackend, err := s.openBackend(ctx, c.Flags().Changed("db"), log)
	if err != nil {
		return err
	}
	defer closeBackend()
	srv, err := server.New(ctx, s.Settings, backend, log)
	if err != nil {
		return err
	}
	// A script can wait for this line. The server runs even if nobody reads it.
	url := s.URL(l.Addr())
	_ = s.PrintEither(map[string]string{"url": url, "listen": l.Addr().String()}, s.Say("Đang chạy ở ", "Running at ")+url+"\n")
	if err := srv.Run(ctx, l); err != nil {
		return cli.Failed(err, "máy chủ đã dừng vì lỗi", "the server stopped at a fault")
	}
	return nil
}
