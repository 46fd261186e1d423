"""The recipe for Conan 2; docs/start/install/conan.md. It builds the checkout that it stands in, with the libraries of the system."""

import pathlib
import re
from typing import ClassVar

from conan import ConanFile
from conan.errors import ConanInvalidConfiguration
from conan.tools.build import check_min_cppstd
from conan.tools.cmake import CMake, CMakeToolchain, cmake_layout
from conan.tools.files import copy

SOURCES = ("CMakeLists.txt", "LICENSE", "cmake/*", "console/dist/*", "deploy/debian/*", "deploy/systemd/*", "include/*", "tools/*")


class PhantomDB(ConanFile):
    name = "phantomdb"
    description = "A relational database for C++20: embedded, served over PostgreSQL's protocol, or replicated"
    license = "Apache-2.0"
    package_type = "static-library"
    settings = "os", "arch", "compiler", "build_type"
    options: ClassVar = {"sql": [True, False]}
    default_options: ClassVar = {"sql": False}
    options_description: ClassVar = {"sql": "Also phantomdb::sql: SQL strings and the server"}

    def checkout(self) -> pathlib.Path:
        return pathlib.Path(self.recipe_folder).parents[1]

    def set_version(self) -> None:
        config = (self.checkout() / "include/phantomdb/base/config.hpp").read_text(encoding="utf-8")
        self.version = re.findall(r'version_text = "([^"]+)"', config)[0]

    def export_sources(self) -> None:
        for pattern in SOURCES:
            copy(self, pattern, str(self.checkout()), self.export_sources_folder, excludes=("build/*", "*/node_modules/*"))

    def validate(self) -> None:
        check_min_cppstd(self, 20)
        if self.settings.get_safe("compiler.libcxx") == "libstdc++":
            raise ConanInvalidConfiguration("phantomdb needs the C++11 ABI: say -s compiler.libcxx=libstdc++11")

    def layout(self) -> None:
        cmake_layout(self)

    def generate(self) -> None:
        toolchain = CMakeToolchain(self)
        toolchain.cache_variables.update(
            PHANTOMDB_SQL=bool(self.options.sql),
            PHANTOMDB_TOOLS=False,
            PHANTOMDB_TESTS=False,
            PHANTOMDB_WERROR=False,
            PHANTOMDB_BUILD_ONCE=True,
        )
        toolchain.generate()

    def build(self) -> None:
        cmake = CMake(self)
        cmake.configure()
        cmake.build()

    def package(self) -> None:
        CMake(self).install()
        copy(self, "LICENSE", self.source_folder, str(pathlib.Path(self.package_folder) / "licenses"))

    def package_info(self) -> None:
        # The installed CMake package finds the system's libraries; one that Conan wrote would not.
        self.cpp_info.set_property("cmake_find_mode", "none")
        self.cpp_info.builddirs = ["lib/cmake/phantomdb"]
