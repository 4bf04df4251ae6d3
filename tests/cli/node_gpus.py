#!/usr/bin/env python3
"""How `nexa node profile` identifies GPUs: from exports, PCI IDs and mocked drivers."""

import os
import subprocess
from unittest import mock

import common

NVML = r"""
#include <string.h>
struct Memory { unsigned long long total, free, used; };
struct Pci { char old[16]; unsigned domain, bus, device, id, subsystem; char address[32]; };
extern "C" {
int nvmlInit_v2() { return INIT; }
int nvmlShutdown() { return 0; }
int nvmlDeviceGetCount_v2(unsigned* count) { *count = 2; return 0; }
int nvmlDeviceGetHandleByIndex_v2(unsigned index, long* gpu) { *gpu = 1 + index; return 0; }
int nvmlDeviceGetName(long gpu, char* name, unsigned) {
  strcpy(name, gpu < 10 ? "NVIDIA A100-SXM4-40GB" : "NVIDIA A100-SXM4-40GB MIG 3g.20gb");
  return 0;
}
int nvmlDeviceGetMemoryInfo(long gpu, Memory* memory) {
  memory->total = (gpu < 10 ? 40ULL : 20ULL) << 30;
  return 0;
}
int nvmlDeviceGetPciInfo_v3(long gpu, Pci* pci) { *pci = {"", 9, (unsigned)gpu}; return 0; }
int nvmlDeviceGetMaxMigDeviceCount(long, unsigned* count) { *count = 7; return 0; }
int nvmlDeviceGetMigDeviceHandleByIndex(long gpu, unsigned slot, long* part) {
  *part = 10 + slot;
  return gpu == 2 && slot % 4 == 0 ? 0 : 6;
}
}
"""
RSMI = r"""
#include <string.h>
extern "C" {
int rsmi_init(unsigned long) { return INIT; }
int rsmi_shut_down() { return 0; }
int rsmi_num_monitor_devices(unsigned* count) { *count = 1; return 0; }
int rsmi_dev_name_get(unsigned, char* name, size_t) { strcpy(name, "Instinct MI210"); return 0; }
int rsmi_dev_memory_total_get(unsigned, int, unsigned long* size) { *size = 1L << 36; return 0; }
int rsmi_dev_pci_id_get(unsigned, unsigned long* id) { *id = 9L << 32 | 0xc308; return 0; }
}
"""
SETS = 'cpuset="0xffff" complete_cpuset="0xffff" nodeset="0x1" complete_nodeset="0x1"'


def device(pci_id, inside="", pci_class="0302", address="0000:01:00.0"):
    return (f'<object type="PCIDev" pci_busid="{address}" pci_type="{pci_class} [{pci_id}] '
            f'[0000:0000] a1" pci_link_speed="0">{inside}</object>')


def info(**values):
    return "".join(f'<info name="{name}" value="{value}"/>' for name, value in values.items())


def os_device(name, kind, **values):
    return f'<object type="OSDev" name="{name}" osdev_type="{kind}">{info(**values)}</object>'


class Profiles(common.CommandTest):
    def export(self, devices, version="2.0", cores=16):
        """A machine with 128 GiB."""
        threads = "".join(f'<object type="PU" os_index="{i}" '
                          f'{SETS.replace("0xffff", hex(1 << i))}/>' for i in range(cores))
        return self.write("node.xml", (
            f'<?xml version="1.0" encoding="UTF-8"?>\n<topology version="{version}">'
            f'<object type="Machine" os_index="0" {SETS} allowed_cpuset="0xffff" '
            f'allowed_nodeset="0x1">{info(HostName="n1")}'
            f'<object type="NUMANode" os_index="0" {SETS} local_memory="{128 << 30}"/>{threads}'
            '<object type="Bridge" bridge_type="0-1" depth="0" bridge_pci="0000:[00-ff]">'
            f'{devices}</object></object></topology>\n'))

    def profile(self, devices, *words):
        return self.document("node", "profile", "--hwloc-xml", self.export(devices), *words)

    def gres(self, devices):
        return self.profile(devices, "--slurm")["slurm"]["line"].partition("Gres=")[2].split()[0]

    def test_pci_ids_alone_give_class_and_tier(self):
        datacenter = ("10de:15f9 10de:1db8 10de:2335 10de:2342 10de:26b9 10de:26ba 10de:2901 "
                      "10de:2bb5 1002:74a1 1002:75a3 8086:0bd5 8086:56c0")
        consumer = ("10de:2b85 10de:2d04 10de:25b0 10de:1cb1 10de:2bb1 1002:6863 1002:7590 "
                    "8086:e20b 8086:e211")
        display = "1002:164e 1002:13c0 1002:15bf 19e5:1711 1a03:2000 102b:0536 1234:1111"
        for ids, expected in ((datacenter, ("datacenter", "hpc")),
                              (consumer, ("consumer", "consumer_gpu")),
                              (display, ("display_only", "cpu"))):
            for pci_id in ids.split():
                found = self.profile(device(pci_id))
                self.assertEqual((found["gpus"][0]["class"], found["tier"]["name"]), expected,
                                 found["gpus"])

    def test_a_gpu_server_is_hpc_also_with_few_cores(self):
        gpus = "".join(device("10de:1db8", address=f"0000:{bus:02x}:00.0") for bus in range(1, 5))
        found = self.document("node", "profile", "--hwloc-xml", self.export(gpus, cores=4))
        self.assertEqual(found["tier"]["name"], "hpc")

    def test_graphics_inside_an_intel_processor_do_not_count(self):
        found = self.profile(device("8086:b080", info(PCIDevice="Panther Lake [Arc B390]"),
                                    "0300", "0000:00:02.0"))
        self.assertEqual(found["gpus"][0]["class"], "display_only")

    def test_the_model_name_of_an_older_export_is_used(self):
        gpu = os_device("nvml0", 1, Backend="NVML", GPUModel="Tesla V100-SXM3-32GB")
        found = self.profile(device("10de:ffff", gpu))
        self.assertEqual((found["gpus"][0]["model"], found["tier"]["name"]),
                         ("Tesla V100-SXM3-32GB", "hpc"))

    def test_a_generic_driver_name_is_replaced_and_gives_no_gres_type(self):
        card = device("1002:74a2", os_device("rsmi0", 1, Backend="RSMI",
                                             GPUModel="AMD Radeon Graphics"), "1200")
        self.assertEqual(self.profile(card)["gpus"][0]["model"], "Instinct MI308X")
        self.assertEqual(self.gres(card), "gpu:1")

    def test_gres_has_types_for_all_gpus_or_for_none(self):
        other = {"address": "0000:02:00.0"}
        self.assertEqual(self.gres(device("10de:20b0") + device("10de:26b9", **other)),
                         "gpu:a100:1,gpu:l40s:1")
        self.assertEqual(self.gres(device("10de:20b0") + device("10de:ffff", **other)), "gpu:2")

    def test_an_unknown_gpu_gives_a_warning_whose_advice_works(self):
        done = self.nexa("node", "profile", "--hwloc-xml", self.export(device("10de:ffff")))
        self.assertIn("warning: unknown GPU", done.stderr)
        self.assertIn("tier cpu", done.stdout)
        tiers = (common.SOURCES / "configs/tiers.yaml").read_text()
        catalog = self.write("tiers.yaml", tiers + done.stderr.splitlines()[-1].strip())
        done = self.nexa("node", "profile", "--hwloc-xml", "node.xml", "--catalog", catalog)
        self.assertEqual(done.stderr, "")
        self.assertIn("tier hpc: rule", done.stdout)

    def test_a_slingshot_card_is_listed_once(self):
        card = device("17db:0501", os_device("hsi0", 2) + os_device("cxi0", 2), "0200")
        self.assertEqual([(one["name"], one["rdma_device"], one["kind"])
                          for one in self.profile(card)["networks"]],
                         [("hsi0", "cxi0", "slingshot")])

    def test_the_version_of_a_newer_export_is_named(self):
        self.fails(2, "node", "profile", "--hwloc-xml", self.export("", "4.1"),
                   says=["XML version 4.1", "--export-xml-flags v2"])

    def mocked(self, name, source, init_status, *words):
        subprocess.run(["c++", "-shared", "-fPIC", f"-DINIT={init_status}", "-xc++", "-", "-o",
                        self.folder / name], input=source, text=True, check=True)
        path = f"{self.folder}:{os.environ.get('LD_LIBRARY_PATH', '')}"
        with mock.patch.dict(common.ENVIRONMENT, LD_LIBRARY_PATH=path):
            return self.document("node", *words)

    def with_library(self, name, source, init_status=0):
        """The profile of this machine, with only the mock's GPUs."""
        found = self.mocked(name, source, init_status, "profile", "--slurm", "--name", "n1")
        return [(gpu["pci_address"], gpu["class"], gpu["memory_kib"] >> 20, gpu["mig_profile"])
                for gpu in found["gpus"] if gpu["pci_address"].startswith("0009")], found

    def test_nvml_reports_whole_gpus_and_mig_instances(self):
        gpus, found = self.with_library("libnvidia-ml.so.1", NVML)
        self.assertEqual(gpus, [("0009:01:00.0", "datacenter", 40, ""),
                                *[("0009:02:00.0", "datacenter", 20, "3g.20gb")] * 2])
        self.assertIn("gpu:3g.20gb:2,gpu:a100:1", found["slurm"]["line"])

    def test_the_instances_of_a_split_card_are_one_data_centre_gpu(self):
        for count, tier in ((2, "two"), (3, "any")):
            catalog = self.write("tiers.yaml", "tiers:\n" + "".join(
                f"  - {{name: {name}, doc: x, any_of: [{{name: x, all_of: {{{rule}}}}}]}}\n"
                for name, rule in (("any", "physical_cores: 1"),
                                   ("two", f"datacenter_gpus: {count}"))))
            found = self.mocked("libnvidia-ml.so.1", NVML, 0, "profile", "--catalog", catalog)
            self.assertEqual(found["tier"]["name"], tier)

    def test_a_node_joins_with_the_nominal_memory_of_its_gpus(self):
        for mib, nominal in ((46068, 48), (23034, 24), (15360, 16), (11264, 11), (95830, 94)):
            source = NVML.replace("(gpu < 10 ? 40ULL : 20ULL) << 30", f"{mib}ULL << 20")
            found = self.mocked("libnvidia-ml.so.1", source, 0, "join", "--cluster=a.example/b",
                                "--owner=o", "--nexad=head:7310", f"--key={self.folder}/n.key",
                                f"--config={self.folder}/n.yaml")
            self.assertEqual(found["entry"]["gpus"]["memory"], f"{nominal} GiB")

    def test_rocm_smi_reports_gpus(self):
        self.assertEqual(self.with_library("librocm_smi64.so", RSMI)[0],
                         [("0009:c3:01.0", "datacenter", 64, "")])

    def test_a_library_without_a_driver_is_skipped(self):
        self.assertEqual(self.with_library("libnvidia-ml.so.1", NVML, init_status=9)[0], [])

    def test_tier_rules_can_use_the_benchmark(self):
        catalog = self.write("tiers.yaml", "tiers:\n" + "".join(
            f"  - {{name: {name}, doc: x, any_of: [{{name: x, all_of: {{{rule}}}}}]}}\n"
            for name, rule in (("any", "physical_cores: 1"),
                               ("measured", "gflops: 1, memory_bandwidth: 1"),
                               ("fabulous", "gflops: 100000000"))))
        profile = ("node", "profile", "--catalog", catalog)
        self.assertEqual(self.document(*profile)["tier"]["name"], "any")
        found = self.document(*profile, "--bench")
        self.assertEqual(found["tier"]["name"], "measured")
        self.assertGreater(found["benchmark"], 0)
        self.fails(2, *profile, "--bench", "--hwloc-xml", self.export(""), says="excludes")


if __name__ == "__main__":
    common.main()
