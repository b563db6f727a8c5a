<!-- The site drops the types that it never uses. All others stay whole, because JSON finds their members by reflection. -->
<linker>
  <assembly fullname="RaftOrleans.Abstractions">
    <type fullname="RaftOrleans*" preserve="all" required="false" />
  </assembly>
  <assembly fullname="RaftOrleans.Library">
    <type fullname="RaftOrleans*" preserve="all" required="false" />
  </assembly>
  <assembly fullname="RaftOrleans.Lab">
    <type fullname="RaftOrleans*" preserve="all" required="false" />
  </assembly>
  <assembly fullname="RaftOrleans.Simulation">
    <type fullname="RaftOrleans*" preserve="all" required="false" />
  </assembly>
  <assembly fullname="RaftOrleans.Storage">
    <type fullname="RaftOrleans*" preserve="all" required="false" />
  </assembly>
</linker>
