namespace RaftOrleans.RocksDb;

/// <summary>The options of a store that differ from RocksDB's defaults, which verify the checksum of every block that is read.</summary>
internal static class StoreOptions
{
    public const string ManifestSize = "max_manifest_file_size";
    public const string NewManifestEachTime = "1";

    /// <summary>Enough for thousands of flushes; see <see cref="RocksDbEngine.KeepsManifest"/>.</summary>
    public const string LastingManifest = "1048576";

    /// <summary>Index and filters are in the cache, in small parts, so that they may outgrow it. A newer RocksDB must keep the format.</summary>
    /// <remarks><see cref="TableBlock"/> relies on the format, the size of a block, and the lack of compression.</remarks>
    private const string Tables = "compression=kNoCompression;block_based_table_factory={format_version=6;block_size=8K;filter_policy=bloomfilter:10;"
        + "cache_index_and_filter_blocks=true;index_type=kTwoLevelIndexSearch;partition_filters=true};";

    /// <summary>
    /// Universal compaction writes half as much as leveled compaction, but a store takes up to 1.5 times its content, and once more while it is
    /// merged as a whole. A second compaction merges the new files meanwhile. <see cref="Backlog"/> holds writes back before RocksDB would.
    /// </summary>
    private const string Compaction = "compaction_style=kCompactionStyleUniversal;level0_file_num_compaction_trigger=10;"
        + "compaction_options_universal={max_size_amplification_percent=50;size_ratio=10;min_merge_width=4;allow_trivial_move=true};"
        + "level0_slowdown_writes_trigger=40;level0_stop_writes_trigger=50;"
        + "write_buffer_size=32M;max_background_flushes=1;max_background_compactions=2;compaction_readahead_size=256K;";

    /// <summary>Large files reach the disk in small steps, so that a sync of the Raft log does not wait for a whole one.</summary>
    private const string Files = "bytes_per_sync=1M;allow_fallocate=false;max_file_opening_threads=1;avoid_flush_during_shutdown=true;";

    /// <summary>Each change writes a new list of files, so a flush repairs a damaged one.</summary>
    private const string Manifest = $"{ManifestSize}={NewManifestEachTime};max_manifest_space_amp_pct=0;";

    private const string InfoLog = "info_log_level=WARN_LEVEL;max_log_file_size=256K;keep_log_file_num=2;stats_dump_period_sec=0;stats_persist_period_sec=0;";

    private const string Common = Tables + Compaction + Files + Manifest + InfoLog;

    /// <summary>RocksDB would divide the open files among 64 lists, and close a file whenever its list has two others.</summary>
    public const string Existing = Common + "max_open_files=128;table_cache_numshardbits=0;";

    public const string New = Existing + "create_if_missing=true;error_if_exists=true;";

    /// <summary>A reader keeps all files open, because the process that owns the store may delete them.</summary>
    public const string ReadOnly = Common + "max_open_files=-1;";

    /// <summary>Reads the manifest although tables are missing or damaged.</summary>
    public const string Listing = Existing + "paranoid_checks=false;skip_stats_update_on_db_open=true;";
}
