int majority(int servers) {
    return servers / 2;
}
