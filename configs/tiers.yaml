# yaml-language-server: $schema=../schemas/tiers.schema.json
#
# The tiers of a cluster, lowest first. A node belongs to the highest tier of which any rule holds;
# a rule holds when every figure that it names is at least as large on the node, as measured by
# `nexa node profile`. The figure that tells most stands first in a rule. A machine reports somewhat
# less memory than was installed, so the sizes leave room for that.
# This file equals the built-in default; docs/admin/tiers.md tells how to change it.

tiers:
  - name: cpu
    doc: Any machine that runs programs.
    any_of:
      - name: any machine
        all_of: {physical_cores: 1}

  - name: consumer_gpu
    doc: A workstation or gaming machine with a graphics card for computing.
    min_benchmark: 250
    any_of:
      - name: consumer graphics card
        all_of: {consumer_gpus: 1, physical_cores: 4, memory: 7 GiB}
      - name: data-centre GPU in a small machine
        all_of: {datacenter_gpus: 1}

  - name: hpc
    doc: A compute node of a cluster or data centre.
    min_benchmark: 500
    any_of:
      - name: data-centre GPUs
        all_of: {datacenter_gpus: 1, physical_cores: 16, memory: 60 GiB}
      - name: many cores with a fast network
        all_of: {physical_cores: 32, memory: 60 GiB, rdma_networks: 1}
      - name: large shared memory
        all_of: {memory: 500 GiB, physical_cores: 64}
      - name: several data-centre GPUs
        all_of: {datacenter_gpus: 4, memory: 120 GiB}

# What a job may ask for by name, whatever the tier.
capabilities:
  - name: gpu
    doc: At least one GPU of any make.
    any_of:
      - name: a GPU
        all_of: {gpus: 1}
  - name: datacenter_gpu
    doc: A GPU of a data-centre model.
    any_of:
      - name: a data-centre GPU
        all_of: {datacenter_gpus: 1}
  - name: mpi
    doc: A network fit for tightly coupled jobs over many nodes.
    any_of:
      - name: remote direct memory access
        all_of: {rdma_networks: 1}
      - name: very fast Ethernet
        all_of: {network_mbit: 100000}
  - name: big_memory
    doc: Main memory for jobs that do not fit elsewhere.
    any_of:
      - name: much memory
        all_of: {memory: 240 GiB}
  - name: avx512
    doc: The vector instructions of x86-64-v4.
    any_of:
      - name: x86-64-v4
        all_of: {x86_64_level: 4}

# GPU classes. A pattern is a PCI ID, or words of "vendor model" in any case; a word that ends in *
# is a prefix. The lists are tried in this order. Display-only chips are not counted as GPUs.
# To class a single model, leave the lists out and write
#   gpu_overrides: [{model: "10de:2bb5", class: datacenter}]
gpu_models:
  datacenter: [
    Tesla*, GRID, Server Edition, A100, A100X, A100L, A1004*, A1008*, A800*, AX800, A30, A30X,
    A40, A10, A10G, A10M, A2, A16, H100*, H200*, H800*, H20, H20B, GH200*, B100*, B200*, B300*,
    GB200*, GB300*, V100*, P100, P40, P4, K80*, K40, K40m, T4, T4G, L2, L4, L16, L20, L30, L40*,
    Instinct*, MI25*, MI50*, MI60*, MI100*, MI210*, MI250*, MI300*, MI308*, MI325*, MI350*,
    MI355*, V520, V620, V710, Data Center GPU*, Ponte Vecchio]
  display_only: [
    ASPEED*, Matrox*, Huawei, iBMC, Silicon Motion, XGI, ES1000, Amazon, Cirrus*, Bochs*, QEMU*,
    QXL*, Virtio*, VMware*, VirtualBox*, Hyper-V, Microsoft, UHD Graphics, HD Graphics, Iris,
    Arc Graphics, Raphael, Radeon Graphics, Radeon Vega, Radeon 610M, Radeon 660M, Radeon 680M,
    Radeon 740M, Radeon 760M, Radeon 780M, Radeon 880M, Radeon 890M]
  consumer: [
    GeForce*, RTX*, GTX*, Quadro*, TITAN*, T400*, T550, T600, T1000, T1200, GB10, Radeon*, Navi,
    FirePro*, Arc, Battlemage]
