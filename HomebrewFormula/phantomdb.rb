# This repository is its own tap (docs/start/platforms.md). tools/bootstrap installs the dependencies listed here.
class Phantomdb < Formula
  desc "Relational database for C++20, with a PostgreSQL-compatible server"
  license "Apache-2.0"
  head "file://#{File.expand_path("..", __dir__)}", branch: "main", using: :git

  depends_on "cli11" => :build
  depends_on "cmake" => :build
  depends_on "ninja" => :build
  depends_on "pkgconf" => :build
  depends_on "python" => :build
  depends_on "boost"
  depends_on "brotli"
  depends_on "expat"
  depends_on "fmt"
  depends_on "icu4c"
  depends_on "libedit"
  depends_on "libpq"
  depends_on "libxcrypt"
  depends_on "libxlsxwriter"
  depends_on "libzip"
  depends_on "lz4"
  depends_on "openssl@3"
  depends_on "range-v3"
  depends_on "snappy"
  depends_on "snowball"
  depends_on "spdlog"
  depends_on "sqlite"
  depends_on "zlib"
  depends_on "zstd"

  def install
    system "tools/build_pg_query"
    system "cmake", "-G", "Ninja", "-S", ".", "-B", "build/homebrew", *std_cmake_args,
           "-DPHANTOMDB_TESTS=OFF", "-DPHANTOMDB_WERROR=OFF", "-DPHANTOMDB_BUILD_ONCE=ON"
    system "cmake", "--build", "build/homebrew", "--parallel", Utils.safe_popen_read("tools/build_jobs").strip
    system "cmake", "--install", "build/homebrew"
  end

  service do
    run [opt_bin/"phantomd", "--data", var/"phantomdb"]
    keep_alive true
    error_log_path var/"log/phantomdb.log"
  end

  test do
    system bin/"phantomsql", testpath/"data", "-c", "create table answers as select 6 * 7 as answer"
    assert_equal "42\n", shell_output("#{bin}/phantomsql #{testpath}/data -t --csv -c 'select * from answers'")
  end
end
